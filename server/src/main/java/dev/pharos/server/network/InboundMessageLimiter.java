package dev.pharos.server.network;

import static dev.pharos.wire.internal.DetachedFutures.detach;

import dev.pharos.runtime.budget.RequestFrameMeter;
import dev.pharos.server.network.limits.ReceiveAccount;
import dev.pharos.server.network.limits.ReceiveBudget;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.GrpcRejection;
import io.grpc.Status;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Limits the size and the memory of inbound gRPC messages. A message whose announced length is too large is rejected
 * when its first bytes arrive, as Go's server does. Each frame counts against a budget until gRPC has passed its
 * message to the service. Owned by the event loop of the connection.
 */
final class InboundMessageLimiter extends RequestFrameMeter {

    private final GrpcHttp2ConnectionHandler grpc;
    private final int maxMessageBytes;
    private final ReceiveBudget budget;

    private @Nullable ReceiveAccount account;
    private long heldBytes;
    private long reportedBytes;
    private boolean isReportScheduled;
    private boolean isRejecting;

    private InboundMessageLimiter(GrpcHttp2ConnectionHandler grpc, ListenOptions options) {
        super(grpc);
        this.grpc = grpc;
        this.maxMessageBytes = options.maxInboundMessageBytes();
        this.budget = options.budget();
    }

    static void installIn(GrpcHttp2ConnectionHandler grpc, ListenOptions options) {
        grpc.decoder().frameListener(new InboundMessageLimiter(grpc, options));
    }

    @Override
    public int onDataRead(ChannelHandlerContext ctx, int streamId, ByteBuf data, int padding, boolean endOfStream)
            throws Http2Exception {
        int consumed = super.onDataRead(ctx, streamId, data, padding, endOfStream);
        report(ctx);
        return consumed;
    }

    @Override
    protected boolean admit(ChannelHandlerContext ctx, Http2Stream stream, long bytes, long messageLength)
            throws Http2Exception {
        if (messageLength > maxMessageBytes) {
            reject(ctx, stream, GrpcRejection.messageTooLarge(messageLength, maxMessageBytes));
            return false;
        }
        heldBytes += bytes;
        return true;
    }

    @Override
    protected void release(ChannelHandlerContext ctx, long bytes) {
        heldBytes -= bytes;
        reportLater(ctx);
    }

    /** A report may reject calls, which must not happen while gRPC reads one of them. */
    private void reportLater(ChannelHandlerContext ctx) {
        if (reportedBytes > 0 && !isReportScheduled && !ctx.executor().isShuttingDown()) {
            isReportScheduled = true;
            ctx.executor().execute(() -> {
                isReportScheduled = false;
                report(ctx);
            });
        }
    }

    private void report(ChannelHandlerContext ctx) {
        if (isRejecting || (heldBytes == 0 && reportedBytes == 0)) {
            return;
        }
        if (account == null) {
            account = budget.open(ctx.channel(), () -> rejectIncomplete(ctx));
        }
        reportedBytes = heldBytes;
        account.setHeldBytes(heldBytes);
    }

    /** Spares the smallest streams, which may be those of other users of a proxy. */
    private void rejectIncomplete(ChannelHandlerContext ctx) {
        isRejecting = true;
        try {
            List<Http2Stream> streams = new ArrayList<>();
            grpc.connection().forEachActiveStream(streams::add);
            streams.sort(Comparator.comparingLong(this::bytesOf));
            long sparedBytes = heldBytes / 8;
            for (Http2Stream stream : streams) {
                long bytes = bytesOf(stream);
                sparedBytes -= bytes;
                if (sparedBytes < 0 && bytes > 0) {
                    reject(ctx, stream, EtcdError.TOO_MANY_REQUESTS.toStatus());
                }
            }
            ctx.flush();
        } catch (Http2Exception broken) {
            ctx.fireExceptionCaught(broken);
        } finally {
            isRejecting = false;
        }
        Objects.requireNonNull(account).setHeldBytes(0);
        reportLater(ctx);
    }

    /** Rejects a call. The service sees a cancelled call, and the rest of the request is ignored. */
    private void reject(ChannelHandlerContext ctx, Http2Stream stream, Status status) throws Http2Exception {
        discard(stream);
        super.onRstStreamRead(ctx, stream.id(), Http2Error.CANCEL.code());
        // gRPC may have ended the call already. A second end would close the connection, with all other calls.
        if (stream.state().localSideOpen()) {
            String message = String.valueOf(status.getDescription());
            Http2Headers end = stream.isHeadersSent()
                    ? GrpcRequestFilter.trailers(status.getCode(), message)
                    : GrpcRequestFilter.responseHeaders(200, status.getCode(), message);
            detach(grpc.encoder().writeHeaders(ctx, stream.id(), end, 0, true, ctx.newPromise()));
        }
        detach(grpc.resetStream(ctx, stream.id(), Http2Error.NO_ERROR.code(), ctx.newPromise()));
    }
}
