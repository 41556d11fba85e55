package dev.pharos.server.network;

import static dev.pharos.wire.internal.DetachedFutures.detach;

import dev.pharos.runtime.budget.RequestFrameMeter;
import dev.pharos.server.network.limits.ReceiveAccount;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.FairBudget;
import dev.pharos.wire.internal.FairBudget.Account;
import dev.pharos.wire.internal.GrpcRejection;
import dev.pharos.wire.internal.Tenant;
import io.grpc.Status;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.AsciiString;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Checks the frames of a connection before gRPC sees them. Owned by the event loop of the connection.
 *
 * <p>Requests that aren't gRPC, and messages that announce an excessive length, are rejected at once, with the same
 * status, code and message as in Go's gRPC server. Each frame counts against a budget until gRPC has passed its message
 * to the service, and so does each rejected call until its stream is closed.
 */
final class GrpcRequestFilter extends RequestFrameMeter {
    private static final AsciiString GRPC = AsciiString.of("application/grpc");

    /** gRPC's implementation of headers finds only names of this type. */
    private static final AsciiString CONTENT_TYPE = AsciiString.of("content-type");

    private static final int UNSUPPORTED_MEDIA_TYPE = 415;
    private static final int METHOD_NOT_ALLOWED = 405;

    /** Heap memory of a call that has ended, until the client has read that and has closed its side. */
    static final int CALL_BYTES = 4096;

    private final GrpcHttp2ConnectionHandler grpc;
    private final int maxMessageBytes;
    private final ReceiveAccount frames;
    private final Account rejectedCalls;

    /** Marks the streams that count as rejected calls. */
    private final Http2Connection.PropertyKey rejectedKey;

    private long heldBytes;
    private long reportedBytes;
    private boolean isReportScheduled;
    private boolean isRejecting;
    private boolean hasRejectedCalls;

    GrpcRequestFilter(
            Channel connection, GrpcHttp2ConnectionHandler grpc, ListenOptions options, FairBudget rejectionMemory) {
        super(grpc);
        this.grpc = grpc;
        this.maxMessageBytes = options.maxInboundMessageBytes();
        this.frames = options.budget()
                .open(
                        connection,
                        () -> Optional.ofNullable(connection.pipeline().context(grpc))
                                .ifPresent(this::rejectIncomplete));
        this.rejectedCalls = rejectionMemory.open(Tenant.of(connection.remoteAddress()), connection);
        this.rejectedKey = grpc.connection().newKey();
        grpc.connection().addListener(new Http2ConnectionAdapter() {
            @Override
            public void onStreamClosed(Http2Stream stream) {
                if (stream.removeProperty(rejectedKey) != null) {
                    rejectedCalls.release(CALL_BYTES);
                }
            }
        });
    }

    @Override
    protected boolean mayStayHalfOpen(Http2Stream stream) {
        return stream.getProperty(rejectedKey) != null && !rejectedCalls.isOverdrawn();
    }

    /** Netty's decoder passes all headers to this overload. */
    @Override
    public void onHeadersRead(
            ChannelHandlerContext ctx,
            int streamId,
            Http2Headers headers,
            int streamDependency,
            short weight,
            boolean exclusive,
            int padding,
            boolean endOfStream)
            throws Http2Exception {
        if (!accept(ctx, streamId, headers, endOfStream)) {
            return;
        }

        Http2Call call = new Http2Call(grpc, ctx, streamId);
        call.runAsCurrent(() ->
                super.onHeadersRead(ctx, streamId, headers, streamDependency, weight, exclusive, padding, endOfStream));
        Http2Stream stream = grpc.connection().stream(streamId);
        if (!call.isAdmitted() && headers.method() != null && stream != null) {
            stream.setProperty(rejectedKey, true);
            rejectedCalls.charge(CALL_BYTES);
            hasRejectedCalls = true;
        }
    }

    /** Rejects a request if necessary, without waiting for the rest of it. */
    private boolean accept(ChannelHandlerContext ctx, int streamId, Http2Headers headers, boolean endOfStream) {
        Http2Headers rejection = rejectionOf(ctx, headers);
        if (rejection == null) {
            return true;
        }
        detach(grpc.encoder().writeHeaders(ctx, streamId, rejection, 0, true, ctx.newPromise()));
        if (!endOfStream) {
            detach(grpc.resetStream(ctx, streamId, Http2Error.NO_ERROR.code(), ctx.newPromise()));
        }
        return false;
    }

    /** Headers without a method are trailers or malformed, and their stream is reset later. */
    private @Nullable Http2Headers rejectionOf(ChannelHandlerContext ctx, Http2Headers headers) {
        CharSequence method = headers.method();
        if (method == null) {
            return null;
        }
        CharSequence type = headers.get(CONTENT_TYPE);
        if (!isGrpc(type)) {
            String message = "invalid gRPC request content-type " + quoted(type == null ? "" : type);
            return responseHeaders(UNSUPPORTED_MEDIA_TYPE, Status.Code.INVALID_ARGUMENT, message);
        }
        if (!AsciiString.contentEquals("POST", method)) {
            String message = "Received a HEADERS frame with :method " + quoted(method) + " which should be POST";
            return responseHeaders(METHOD_NOT_ALLOWED, Status.Code.INTERNAL, message);
        }
        if (!ctx.channel().isWritable() && hasRejectedCalls && rejectedCalls.isOverdrawn()) {
            Status busy = EtcdError.TOO_MANY_REQUESTS.toStatus();
            return responseHeaders(200, busy.getCode(), String.valueOf(busy.getDescription()));
        }
        return null;
    }

    private static boolean isGrpc(@Nullable CharSequence type) {
        if (type == null || type.length() < GRPC.length()) {
            return false;
        }
        if (AsciiString.contentEquals(GRPC, type)) {
            return true;
        }
        String lowerCase = type.toString().toLowerCase(Locale.ROOT);
        return lowerCase.startsWith(GRPC.toString())
                && (lowerCase.length() == GRPC.length()
                        || lowerCase.charAt(GRPC.length()) == '+'
                        || lowerCase.charAt(GRPC.length()) == ';');
    }

    @Override
    public int onDataRead(ChannelHandlerContext ctx, int streamId, ByteBuf data, int padding, boolean endOfStream)
            throws Http2Exception {
        int consumed = super.onDataRead(ctx, streamId, data, padding, endOfStream);
        report();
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
                report();
            });
        }
    }

    private void report() {
        if (isRejecting || (heldBytes == 0 && reportedBytes == 0)) {
            return;
        }

        reportedBytes = heldBytes;
        frames.setHeldBytes(heldBytes);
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
        frames.setHeldBytes(0);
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
                    ? trailers(status.getCode(), message)
                    : responseHeaders(200, status.getCode(), message);
            detach(grpc.encoder().writeHeaders(ctx, stream.id(), end, 0, true, ctx.newPromise()));
        }
        detach(grpc.resetStream(ctx, stream.id(), Http2Error.NO_ERROR.code(), ctx.newPromise()));
    }

    /** The headers of a response that consists only of headers. */
    private static Http2Headers responseHeaders(int status, Status.Code code, String message) {
        return trailers(code, message).status(Integer.toString(status)).set(CONTENT_TYPE, GRPC);
    }

    /** The trailers of a response that has started. */
    private static Http2Headers trailers(Status.Code code, String message) {
        return new DefaultHttp2Headers()
                .set("grpc-status", Integer.toString(code.value()))
                .set("grpc-message", percentEncoded(message));
    }

    private static String quoted(CharSequence text) {
        return '"' + text.toString().replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }

    private static String percentEncoded(String text) {
        StringBuilder encoded = new StringBuilder();
        for (byte character : text.getBytes(StandardCharsets.ISO_8859_1)) {
            if (character >= ' ' && character < 0x7f && character != '%') {
                encoded.append((char) character);
            } else {
                encoded.append("%%%02X".formatted(character));
            }
        }
        return encoded.toString();
    }
}
