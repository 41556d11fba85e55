package dev.pharos.server.network;

import dev.pharos.runtime.budget.ChargedCall;
import dev.pharos.server.network.limits.ConnectionActivity;
import dev.pharos.wire.internal.FairBudget;
import dev.pharos.wire.internal.FairBudget.Account;
import dev.pharos.wire.internal.Rpc;
import dev.pharos.wire.internal.Tenant;
import io.grpc.MethodDescriptor;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.util.AttributeKey;
import io.netty.util.concurrent.FastThreadLocal;
import org.jspecify.annotations.Nullable;

/** The HTTP/2 stream of a gRPC call. Owned by the event loop of the connection. */
public final class Http2Call {
    /** gRPC starts the call on the thread that passes it the headers. */
    private static final FastThreadLocal<@Nullable Http2Call> CURRENT = new FastThreadLocal<>();

    private static final AttributeKey<Account> FREE_CALL = AttributeKey.valueOf(Http2Call.class, "free");

    private final GrpcHttp2ConnectionHandler connection;
    private final ChannelHandlerContext ctx;
    private final int streamId;
    private volatile @Nullable Tenant admitted;

    Http2Call(GrpcHttp2ConnectionHandler connection, ChannelHandlerContext ctx, int streamId) {
        this.connection = connection;
        this.ctx = ctx;
        this.streamId = streamId;
    }

    /** An action that may start a call. */
    interface StartAction<E extends Exception> {
        void run() throws E;
    }

    <E extends Exception> void runAsCurrent(StartAction<E> action) throws E {
        Http2Call outer = CURRENT.get();
        CURRENT.set(this);
        try {
            action.run();
        } finally {
            CURRENT.set(outer);
        }
    }

    /** The call that is being started on this thread; null if it doesn't come over a network. */
    public static @Nullable Http2Call current() {
        return CURRENT.get();
    }

    /** Reports that a tenant is charged for the call. Its responses and incomplete requests then count for it, too. */
    public void admit(Tenant tenant) {
        admitted = tenant;
        ConnectionActivity.of(ctx.channel()).onCall(tenant);
    }

    /** Makes this the connection's one call without a charge, unless the account of an earlier one is still open. */
    public boolean tryTakeFreeCall(Account account) {
        Account earlier = ctx.channel().attr(FREE_CALL).get();
        if (earlier != null && !earlier.isClosed()) {
            return false;
        }
        ctx.channel().attr(FREE_CALL).set(account);
        return true;
    }

    boolean isAdmitted() {
        return admitted != null;
    }

    /** Opens an account for this call's tenant and connection. Any thread. */
    Account open(FairBudget budget) {
        Tenant tenant = admitted;
        return budget.open(tenant != null ? tenant : Tenant.of(ctx.channel().remoteAddress()), ctx.channel());
    }

    /**
     * Clients treat {@code REFUSED_STREAM} as an unavailable server, and resume their watches. But the code also
     * promises that the request was not processed, so gRPC would repeat a write (RFC 9113, section 8.7).
     */
    public ChargedCall.Transport transport(MethodDescriptor<?, ?> method) {
        Http2Error code = mayHaveEffect(method) ? Http2Error.INTERNAL_ERROR : Http2Error.REFUSED_STREAM;
        return new ChargedCall.Transport(
                ctx.channel(), loop(), () -> fail(code, "the client is not reading its responses"));
    }

    /** Whether a unary call of this method may have changed something, so that it can no longer be rejected. */
    static boolean mayHaveEffect(MethodDescriptor<?, ?> method) {
        return method.getType() == MethodDescriptor.MethodType.UNARY
                && Rpc.of(method).effect() != Rpc.Effect.READ;
    }

    ChannelHandlerContext ctx() {
        return ctx;
    }

    EventLoop loop() {
        return ctx.channel().eventLoop();
    }

    /**
     * Sends data after what gRPC has sent on the stream. The future completes when the data is written to the
     * connection.
     */
    ChannelFuture write(ByteBuf bytes) {
        ChannelFuture written = connection.encoder().writeData(ctx, streamId, bytes, 0, false, ctx.newPromise());
        connection.flush(ctx);
        return written;
    }

    /** Resets the stream, which ends the call for the client and the server. */
    void fail(Http2Error code, String reason) {
        connection.onError(ctx, true, Http2Exception.streamError(streamId, code, reason));
    }

    /** Begins to observe how the connection ends. Must be called while this call is {@link #current}. */
    public DisconnectDetector disconnectDetector() {
        return DisconnectDetector.of(ctx.channel());
    }
}
