package dev.pharos.server.network.http;

import io.netty.buffer.ByteBuf;
import java.util.Arrays;

/** Collects a request body up to a size limit. Owned by the event loop of the exchange. */
public abstract class BodyAggregator implements ExchangeListener {
    private static final int FIRST_BYTES = 1024;

    private final HttpServerExchange exchange;
    private final int maxBytes;
    private byte[] collected = new byte[0];
    private int size;
    private boolean tooLarge;

    protected BodyAggregator(HttpServerExchange exchange, int maxBytes) {
        this.exchange = exchange;
        this.maxBytes = maxBytes;
    }

    protected abstract void onBody(byte[] body);

    /**
     * The body exceeds the limit. No other method is called afterwards.
     *
     * @param atLeastBytes a lower bound of its length
     */
    protected abstract void onTooLarge(long atLeastBytes);

    @Override
    public final void onData(ByteBuf bytes) {
        if (tooLarge) {
            return;
        }
        long announced = exchange.contentLength();
        long length = Math.max((long) size + bytes.readableBytes(), announced);
        if (length > maxBytes) {
            tooLarge = true;
            discard();
            onTooLarge(length);
            return;
        }
        int added = bytes.readableBytes();
        if (collected.length - size < added) {
            long newCapacity = Math.max(FIRST_BYTES, Math.max((long) size + added, 2L * collected.length));
            collected = Arrays.copyOf(collected, (int) Math.min(announced > 0 ? length : maxBytes, newCapacity));
        }
        bytes.readBytes(collected, size, added);
        size += added;
        exchange.setBufferedBytes(collected.length);
    }

    private void discard() {
        collected = new byte[0];
        exchange.setBufferedBytes(0);
    }

    @Override
    public final void onEnd() {
        if (!tooLarge) {
            byte[] body = size == collected.length ? collected : Arrays.copyOf(collected, size);
            discard();
            onBody(body);
        }
    }
}
