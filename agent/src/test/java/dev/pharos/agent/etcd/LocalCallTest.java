package dev.pharos.agent.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.grpc.ForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import org.junit.jupiter.api.Test;

final class LocalCallTest {
    private int sends;
    private int ends;

    /** Like gRPC, this call throws the error of a send, and cannot be used afterwards. */
    private final class ExhaustedCall extends ForwardingServerCall<byte[], byte[]> {
        @Override
        public void sendHeaders(Metadata headers) {}

        @Override
        public void sendMessage(byte[] message) {
            sends++;
            throw new OutOfMemoryError("planted");
        }

        @Override
        protected ServerCall<byte[], byte[]> delegate() {
            throw new IllegalStateException("call already closed");
        }
    }

    @Test
    void a_send_without_direct_memory_does_not_interrupt_a_loop_over_other_calls() {
        LocalCall call = new LocalCall(new ExhaustedCall(), new Metadata()) {
            @Override
            protected void onEnded() {
                ends++;
            }
        };

        assertThatCode(() -> call.send(new byte[1])).doesNotThrowAnyException();
        call.send(new byte[1]);
        assertThat(call.isReady()).isFalse();
        call.end(Status.OK);
        call.onComplete();

        assertThat(sends).isEqualTo(1);
        assertThat(ends).isEqualTo(1);
    }
}
