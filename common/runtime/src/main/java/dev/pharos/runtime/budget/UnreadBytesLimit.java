package dev.pharos.runtime.budget;

import dev.pharos.wire.internal.FairBudget;
import dev.pharos.wire.internal.FairBudget.Account;
import dev.pharos.wire.internal.Tenant;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * Charges an HTTP/2 connection for unsent frames that flow control does not limit, such as rejections. With header
 * compression, a request of a few bytes can cause a rejection of several kilobytes. When the budget is exceeded, the
 * connections that hold the most are closed. Owned by the event loop of the connection.
 */
public final class UnreadBytesLimit extends ChannelDuplexHandler {
    /**
     * Large responses, which have their own budgets, queue up to this much above the channel's low water mark on a slow
     * network. A slow reader with hundreds of calls can exceed it, because flow control ignores their headers.
     */
    private static final int UNCOUNTED_BYTES = 64 * 1024;

    /** Each unsent rejection also keeps the objects of its stream. */
    private static final int WEIGHT = 4;

    private final FairBudget memory;
    private final Supplier<Tenant> tenant;
    private final Account account;

    /** Also read by the thread that evicts. */
    private volatile long chargedBytes;

    private UnreadBytesLimit(Channel connection, FairBudget memory, Supplier<Tenant> tenant, LongConsumer onEviction) {
        this.memory = memory;
        this.tenant = tenant;
        this.account = memory.open(tenant.get()).evictableBy(() -> {
            onEviction.accept(chargedBytes);
            ConnectionCloser.abort(connection);
        });
        connection.closeFuture().addListener(closed -> account.close());
    }

    /**
     * Starts to charge a connection, whose tenant may change.
     *
     * @param memory can stay full for a long time, so it must not be the budget that admits connections or calls
     * @param onEviction receives the charge of an evicted connection; called on any thread, must not block
     */
    public static void install(
            Channel connection, FairBudget memory, Supplier<Tenant> tenant, LongConsumer onEviction) {
        connection.pipeline().addFirst(new UnreadBytesLimit(connection, memory, tenant, onEviction));
    }

    @Override
    public void flush(ChannelHandlerContext ctx) {
        ctx.flush();
        updateCharge(ctx.channel());
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (ctx.channel().isWritable()) {
            updateCharge(ctx.channel());
        }
        ctx.fireChannelWritabilityChanged();
    }

    private void updateCharge(Channel connection) {
        long unsent = connection.bytesBeforeWritable();
        boolean isClosing = unsent == Long.MAX_VALUE;
        long bytes = isClosing ? 0 : WEIGHT * Math.max(0, unsent - UNCOUNTED_BYTES);
        if (bytes != chargedBytes) {
            account.moveTo(tenant.get());
            account.charge(bytes - chargedBytes);
            chargedBytes = bytes;
            memory.evictDownTo(memory.capacityBytes());
        }
    }
}
