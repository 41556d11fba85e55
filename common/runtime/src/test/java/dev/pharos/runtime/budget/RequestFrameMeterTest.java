package dev.pharos.runtime.budget;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.wire.proto.etcdserverpb.KVGrpc;
import dev.pharos.wire.proto.etcdserverpb.WatchGrpc;
import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerStreamTracer;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The test plays the part of gRPC: it receives the frames, and reports when it has read a message. */
final class RequestFrameMeterTest {
    private static final int STREAM = 3;
    private static final int MESSAGE_BYTES = 10_000;

    private final List<Integer> frameLengths = new ArrayList<>();
    private RequestFrameMeter meter;
    private Http2Stream stream;
    private ServerStreamTracer grpc;
    private long chargedBytes;

    private void open(MethodDescriptor<?, ?> method) throws Http2Exception {
        Http2ConnectionHandler connection = new Http2ConnectionHandlerBuilder()
                .frameListener(new Receiver())
                .build();
        meter = new RequestFrameMeter(connection) {
            @Override
            protected boolean admit(ChannelHandlerContext ctx, Http2Stream of, long bytes, long messageLength) {
                chargedBytes += bytes;
                return true;
            }

            @Override
            protected void release(ChannelHandlerContext ctx, long bytes) {
                chargedBytes -= bytes;
            }
        };
        new EmbeddedChannel(connection).releaseOutbound();
        stream = connection.connection().remote().createStream(STREAM, false);
        meter.onHeadersRead(null, STREAM, new DefaultHttp2Headers(), 0, (short) 0, false, 0, false);
        grpc.serverCallStarted(callOf(method));
    }

    private void receive(byte[] frame, boolean isLast) throws Http2Exception {
        meter.onDataRead(null, STREAM, Unpooled.wrappedBuffer(frame), 0, isLast);
    }

    private static byte[] message(int trailingBytes) {
        return ByteBuffer.allocate(5 + MESSAGE_BYTES + trailingBytes)
                .putInt(1, MESSAGE_BYTES)
                .array();
    }

    private void readMessage() {
        grpc.inboundMessageRead(0, MESSAGE_BYTES, MESSAGE_BYTES);
    }

    @Test
    void a_single_request_is_charged_until_the_client_has_closed_its_side() throws Http2Exception {
        open(KVGrpc.getPutMethod());
        receive(message(0), false);
        readMessage();
        assertThat(chargedBytes).isGreaterThan(MESSAGE_BYTES);

        receive(new byte[0], true);
        assertThat(chargedBytes).isZero();
    }

    @Test
    void a_trailing_byte_keeps_its_frame_charged_until_the_stream_is_closed() throws Http2Exception {
        open(WatchGrpc.getWatchMethod());
        receive(message(1), false);
        readMessage();
        assertThat(chargedBytes).isGreaterThan(MESSAGE_BYTES);

        stream.close();
        assertThat(chargedBytes).isZero();
    }

    @Test
    void a_message_is_charged_while_it_may_share_an_array_with_an_unread_one() throws Http2Exception {
        open(WatchGrpc.getWatchMethod());
        receive(message(0), false);
        for (int i = 0; i < 20; i++) {
            receive(message(0), false);
            readMessage();
            assertThat(chargedBytes).isBetween(2L * MESSAGE_BYTES, 4L * MESSAGE_BYTES);
        }
        readMessage();
        assertThat(chargedBytes).isZero();
    }

    @Test
    void only_the_last_empty_frame_reaches_grpc() throws Http2Exception {
        open(KVGrpc.getPutMethod());
        receive(new byte[1], false);
        receive(new byte[0], false);
        receive(new byte[0], true);
        assertThat(frameLengths).containsExactly(1, 0);
    }

    private final class Receiver extends Http2FrameAdapter {
        @Override
        public void onHeadersRead(
                ChannelHandlerContext ctx,
                int id,
                Http2Headers headers,
                int dependency,
                short weight,
                boolean exclusive,
                int padding,
                boolean isLast) {
            grpc = RequestFrameMeter.TRACERS.newServerStreamTracer("", new Metadata());
        }

        @Override
        public int onDataRead(ChannelHandlerContext ctx, int id, ByteBuf data, int padding, boolean isLast) {
            frameLengths.add(data.readableBytes());
            return 0;
        }
    }

    private static <Q, A> ServerStreamTracer.ServerCallInfo<Q, A> callOf(MethodDescriptor<Q, A> method) {
        return new ServerStreamTracer.ServerCallInfo<>() {
            @Override
            public MethodDescriptor<Q, A> getMethodDescriptor() {
                return method;
            }

            @Override
            public Attributes getAttributes() {
                return Attributes.EMPTY;
            }

            @Override
            public String getAuthority() {
                return "localhost";
            }
        };
    }
}
