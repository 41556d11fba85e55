package dev.pharos.server.network.http;

import dev.pharos.server.network.limits.ReceiveBuffer;
import io.netty.buffer.ByteBuf;

/** Collects a request body up to a size limit. Owned by the event loop of the exchange. */
public abstract class BodyAggregator implements ExchangeListener {
    private final HttpServerExchange exchange;
    private final int maxBytes;
    private final ReceiveBuffer collected = new ReceiveBuffer();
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
        long length = Math.max((long) collected.size() + bytes.readableBytes(), exchange.contentLength());
        if (length > maxBytes) {
            tooLarge = true;
            collected.release();
            exchange.setBufferedBytes(0);
            onTooLarge(length);
            return;
        }
        collected.append(bytes, bytes.readableBytes());
        exchange.setBufferedBytes(collected.heldBytes());
    }

    @Override
    public final void onEnd() {
        if (!tooLarge) {
            exchange.setBufferedBytes(0);
            onBody(collected.take());
        }
    }
}
