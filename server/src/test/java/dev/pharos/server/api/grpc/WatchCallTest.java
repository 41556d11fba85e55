package dev.pharos.server.api.grpc;

import static dev.pharos.kvstore.validation.TestRequests.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.kvstore.backend.Backend;
import dev.pharos.kvstore.backend.Backend.BackendOptions;
import dev.pharos.kvstore.mvcc.MvccStore;
import dev.pharos.kvstore.mvcc.MvccStore.LeaseAttachmentListener;
import dev.pharos.kvstore.mvcc.MvccStore.StoreOptions;
import dev.pharos.kvstore.mvcc.WriteTxn;
import dev.pharos.kvstore.watch.WatchHub;
import dev.pharos.kvstore.watch.WatchHub.WatchHubContext;
import dev.pharos.kvstore.watch.WatchHub.WatchMetricsListener;
import dev.pharos.kvstore.watch.WatchHubOptions;
import dev.pharos.kvstore.watch.WatchHubOptions.WatchStreamOptions;
import dev.pharos.kvstore.watch.WatchMessage.ResponseOrigin;
import dev.pharos.testkit.await.Await;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.etcdserverpb.WatchCreateRequest;
import dev.pharos.wire.proto.etcdserverpb.WatchGrpc;
import dev.pharos.wire.proto.etcdserverpb.WatchRequest;
import dev.pharos.wire.value.Bytes;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WatchCallTest {
    private static final ResponseOrigin ORIGIN = new ResponseOrigin(1, 2, 3);

    @TempDir
    private Path home;

    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    private Backend backend;
    private MvccStore store;
    private WatchHub hub;

    @BeforeEach
    void start() {
        backend = Backend.open(home, new BackendOptions(4 << 20, 4 << 20, 2));
        store = MvccStore.open(backend, StoreOptions.defaults(), LeaseAttachmentListener.IGNORED);
        hub = WatchHub.start(
                store,
                WatchHubOptions.defaults(),
                WatchHubContext.of(WatchMetricsListener.NONE, failure::set, () -> {}));
    }

    @AfterEach
    void stop() {
        hub.close();
        store.close();
        backend.close();
        assertThat(failure.get()).isNull();
    }

    @Test
    void the_next_request_is_read_after_the_previous_one() {
        FakeServerCall good = new FakeServerCall();
        ServerCall.Listener<WatchRequest> client = watch(good);
        Await.until(() -> good.answers() == 1);
        Await.until(() -> good.requested() == 2);
        client.onMessage(WatchRequest.getDefaultInstance());
        assertThat(good.requested()).isEqualTo(3);

        put();
        Await.until(() -> good.answers() == 2);
        assertThat(good.closed()).isNull();
    }

    @Test
    void a_half_closed_stream_still_gets_events() {
        FakeServerCall good = new FakeServerCall();
        ServerCall.Listener<WatchRequest> client = watch(good);
        Await.until(() -> good.answers() == 1);
        client.onHalfClose();
        put();
        Await.until(() -> good.answers() == 2);
        client.onCancel();
        put();
        FakeServerCall other = new FakeServerCall();
        watch(other);
        Await.until(() -> other.answers() == 1);

        assertThat(good.answers()).isEqualTo(2);
    }

    @Test
    void a_broken_stream_does_not_affect_others() {
        FakeServerCall good = new FakeServerCall();
        watch(good);
        Await.until(() -> good.answers() == 1);
        for (Throwable error : List.of(new IllegalStateException("call is closed"), new OutOfMemoryError("direct"))) {
            FakeServerCall broken = new FakeServerCall();
            watch(broken);
            Await.until(() -> broken.answers() == 1);
            broken.failWith(error);
            int before = good.answers();
            put();
            put();
            Await.until(() -> good.answers() > before);
        }

        assertThat(failure.get()).isNull();
    }

    @Test
    void the_server_can_end_streams_that_are_closed_already() {
        FakeServerCall good = new FakeServerCall();
        watch(good);
        FakeServerCall closed = new FakeServerCall();
        watch(closed);
        Await.until(() -> good.answers() == 1 && closed.answers() == 1);
        closed.failWith(new IllegalStateException("call already closed"));
        hub.endAll(EtcdError.STOPPED);

        Await.until(() -> good.closed() != null);
        assertThat(good.closed()).isEqualTo("etcdserver: server stopped");
    }

    private ServerCall.Listener<WatchRequest> watch(FakeServerCall serverCall) {
        WatchCall call = new WatchCall(serverCall, () -> ORIGIN);
        call.start(hub.openStream(call, WatchStreamOptions.defaults()), () -> {});
        ServerCall.Listener<WatchRequest> requests = call.requestListener();
        requests.onMessage(WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(bytes("a")))
                .build());
        return requests;
    }

    private void put() {
        WriteTxn txn = store.begin();
        txn.put(Bytes.fromUtf8("a"), Bytes.fromUtf8("1"), 0);
        txn.end();
        hub.published(store.publish());
    }

    /** gRPC's side of a call. */
    private static final class FakeServerCall extends ServerCall<WatchRequest, EncodedMessage> {
        private final List<EncodedMessage> responses = new ArrayList<>();
        private int requested;
        private @Nullable String closed;
        private @Nullable Throwable error;

        synchronized int answers() {
            return responses.size();
        }

        synchronized int requested() {
            return requested;
        }

        synchronized @Nullable String closed() {
            return closed;
        }

        synchronized void failWith(Throwable reason) {
            error = reason;
        }

        @Override
        public synchronized void request(int more) {
            requested += more;
        }

        @Override
        public void sendHeaders(Metadata headers) {}

        @Override
        public synchronized void sendMessage(EncodedMessage response) {
            failIfBroken();
            responses.add(response);
        }

        private void failIfBroken() {
            if (error instanceof RuntimeException failed) {
                throw failed;
            }
            if (error instanceof Error failed) {
                throw failed;
            }
        }

        @Override
        public synchronized void close(Status status, Metadata trailers) {
            failIfBroken();
            closed = status.getDescription();
        }

        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public MethodDescriptor<WatchRequest, EncodedMessage> getMethodDescriptor() {
            return dev.pharos.server.api.grpc.EncodedMessageMarshaller.withEncodedResponse(WatchGrpc.getWatchMethod());
        }
    }
}
