package dev.pharos.client.internal.channel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.pharos.wire.proto.etcdserverpb.KVGrpc;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2FrameTypes;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Timeout(60)
final class TransportFailureInterceptorTest {
    @ParameterizedTest
    @EnumSource(Http2Error.class)
    void a_call_that_ends_with_an_http2_error_is_unavailable(Http2Error error) throws IOException {
        int code = (int) error.code();
        assertThat(codeAfter(stream -> frame(Http2FrameTypes.RST_STREAM, stream, code)))
                .isEqualTo(Status.Code.UNAVAILABLE);
        assertThat(codeAfter(stream -> frame(Http2FrameTypes.GO_AWAY, 0, stream, code)))
                .isEqualTo(Status.Code.UNAVAILABLE);
        assertThat(codeAfter(stream -> frame(Http2FrameTypes.GO_AWAY, 0, 0, code)))
                .isEqualTo(Status.Code.UNAVAILABLE);
    }

    /** Makes a call to a server that responds with one frame, which depends on the stream's ID, and then hangs up. */
    private static Status.Code codeAfter(IntFunction<byte[]> response) throws IOException {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            ManagedChannel channel = NettyChannelBuilder.forAddress(server.getLocalSocketAddress())
                    .usePlaintext()
                    .disableRetry()
                    .intercept(new TransportFailureInterceptor())
                    .build();
            Future<?> call = KVGrpc.newFutureStub(channel).put(PutRequest.getDefaultInstance());
            try (Socket connection = server.accept()) {
                connection.getOutputStream().write(frame(Http2FrameTypes.SETTINGS, 0));
                connection.getOutputStream().write(response.apply(readRequest(connection)));
                connection.shutdownOutput();
                return Status.fromThrowable(catchThrowableOfType(ExecutionException.class, call::get))
                        .getCode();
            } finally {
                channel.shutdownNow();
            }
        }
    }

    /** Returns the ID of the request's stream. */
    private static int readRequest(Socket connection) throws IOException {
        DataInputStream in = new DataInputStream(connection.getInputStream());
        in.skipNBytes(Http2CodecUtil.connectionPrefaceBuf().readableBytes());
        while (true) {
            int lengthAndType = in.readInt();
            in.skipNBytes(1);
            int stream = in.readInt();
            in.skipNBytes(lengthAndType >>> 8);
            if ((byte) lengthAndType == Http2FrameTypes.DATA) {
                return stream;
            }
        }
    }

    private static byte[] frame(byte type, int stream, int... payload) {
        int length = Integer.BYTES * payload.length;
        ByteBuffer frame = ByteBuffer.allocate(Http2CodecUtil.FRAME_HEADER_LENGTH + length);
        frame.putInt(length << 8 | type).put((byte) 0).putInt(stream);
        IntStream.of(payload).forEach(frame::putInt);
        return frame.array();
    }

    @Test
    void responses_of_members_and_local_failures_keep_their_codes() {
        assertThat(new Status[] {
                    Status.OK,
                    Status.UNKNOWN.withDescription("channel closed"),
                    Status.UNKNOWN.withCause(new OutOfMemoryError()),
                    Status.CANCELLED.withDescription("the call has ended"),
                    Status.PERMISSION_DENIED.withDescription("no access to the key RST_STREAM closed stream")
                })
                .allSatisfy(status -> assertThat(TransportFailureInterceptor.translate(status))
                        .isSameAs(status));
    }
}
