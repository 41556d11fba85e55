package dev.pharos.server.network;

import static dev.pharos.wire.internal.DetachedFutures.detach;

import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.FairBudget;
import dev.pharos.wire.internal.FairBudget.Account;
import dev.pharos.wire.internal.Tenant;
import io.grpc.Status;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListener;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.AsciiString;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Rejects HTTP/2 requests that aren't gRPC, with the same status, code and message as Go's gRPC server; gRPC Java would
 * send a body and other codes. Also limits the calls that have ended, but whose streams are still open. Owned by the
 * event loop of the connection.
 */
final class GrpcRequestFilter extends Http2FrameListenerDecorator {
    private static final AsciiString GRPC = AsciiString.of("application/grpc");

    /** gRPC's implementation of headers finds only names of this type. */
    private static final AsciiString CONTENT_TYPE = AsciiString.of("content-type");

    private static final int UNSUPPORTED_MEDIA_TYPE = 415;
    private static final int METHOD_NOT_ALLOWED = 405;

    /** Heap memory of a call that has ended, until the client has read that and has closed its side. */
    static final int CALL_BYTES = 4096;

    private final GrpcHttp2ConnectionHandler grpc;
    private final FairBudget endedCalls;

    /** The account of a stream that no tenant is charged for. */
    private final Http2Connection.PropertyKey accountKey;

    private @Nullable ChannelHandlerContext context;
    private @Nullable Account ended;

    private GrpcRequestFilter(Http2FrameListener next, GrpcHttp2ConnectionHandler grpc, FairBudget endedCalls) {
        super(next);
        this.grpc = grpc;
        this.endedCalls = endedCalls;
        this.accountKey = grpc.connection().newKey();
        grpc.connection().addListener(new Http2ConnectionAdapter() {
            /**
             * gRPC would keep the stream until the client closes it (RFC 9113, 8.1), and with it the parsed
             * request of an admitted call.
             */
            @Override
            public void onStreamHalfClosed(Http2Stream stream) {
                ChannelHandlerContext ctx = context;
                if (ctx != null
                        && stream.state() == Http2Stream.State.HALF_CLOSED_LOCAL
                        && (!(stream.getProperty(accountKey) instanceof Account account) || account.isOverdrawn())) {
                    ctx.executor().execute(() -> {
                        detach(grpc.resetStream(ctx, stream.id(), Http2Error.NO_ERROR.code(), ctx.newPromise()));
                        ctx.flush();
                    });
                }
            }

            @Override
            public void onStreamClosed(Http2Stream stream) {
                if (stream.removeProperty(accountKey) instanceof Account account) {
                    account.release(CALL_BYTES);
                }
            }
        });
    }

    /** @param endedCalls the memory for calls that have ended */
    static void installIn(GrpcHttp2ConnectionHandler grpc, FairBudget endedCalls) {
        grpc.decoder().frameListener(new GrpcRequestFilter(grpc.decoder().frameListener(), grpc, endedCalls));
    }

    private void charge(ChannelHandlerContext ctx, Http2Stream stream) {
        if (ended == null) {
            ended = endedCalls.open(Tenant.of(ctx.channel().remoteAddress()), ctx.channel());
        }
        if (stream.setProperty(accountKey, ended) == null) {
            ended.charge(CALL_BYTES);
        }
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
        context = ctx;
        Http2Call call = new Http2Call(grpc, ctx, streamId);
        call.runAsCurrent(() ->
                super.onHeadersRead(ctx, streamId, headers, streamDependency, weight, exclusive, padding, endOfStream));
        Http2Stream stream = grpc.connection().stream(streamId);
        if (!call.isAdmitted() && headers.method() != null && stream != null) {
            charge(ctx, stream);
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

    /** Headers without a method are trailers or malformed, and the next listeners reset their stream. */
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
        if (!ctx.channel().isWritable() && ended != null && ended.isOverdrawn()) {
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

    /** The headers of a response that consists only of headers. */
    static Http2Headers responseHeaders(int status, Status.Code code, String message) {
        return trailers(code, message).status(Integer.toString(status)).set(CONTENT_TYPE, GRPC);
    }

    /** The trailers of a response that has started. */
    static Http2Headers trailers(Status.Code code, String message) {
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
