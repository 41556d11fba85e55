package dev.pharos.server.api.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.kvstore.backend.Backend;
import dev.pharos.kvstore.backend.Backend.BackendOptions;
import dev.pharos.kvstore.backup.Backup;
import dev.pharos.kvstore.mvcc.MvccStore;
import dev.pharos.kvstore.mvcc.MvccStore.LeaseAttachmentListener;
import dev.pharos.kvstore.mvcc.MvccStore.StoreOptions;
import dev.pharos.kvstore.mvcc.WriteTxn;
import dev.pharos.testkit.await.Await;
import dev.pharos.wire.proto.etcdserverpb.SnapshotResponse;
import dev.pharos.wire.value.Bytes;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotStreamerTest {
    private static final int MAX_STREAMS = 4;
    private static final int CHUNK_BYTES = 32 * 1024;

    @TempDir
    private Path home;

    private Backend backend;
    private MvccStore store;
    private SnapshotStreamer streamer;

    @BeforeEach
    void fill() {
        backend = Backend.open(home, new BackendOptions(4 << 20, 4 << 20, 2));
        store = MvccStore.open(backend, StoreOptions.defaults(), LeaseAttachmentListener.IGNORED);
        WriteTxn txn = store.begin();
        for (int i = 0; i < 40; i++) {
            txn.put(Bytes.fromUtf8("k" + i), Bytes.fromUtf8("v".repeat(i == 20 ? 300_000 : 10_000)), 0);
        }
        txn.end();
        store.publish();
        streamer = new SnapshotStreamer(() -> Backup.of(backend), nanos -> {});
    }

    @AfterEach
    void close() {
        streamer.close();
        store.close();
        backend.close();
    }

    @Test
    void a_snapshot_consists_of_chunks_and_a_digest() throws Exception {
        ManualServerCall<SnapshotResponse> client = new ManualServerCall<>();
        streamer.start(client);
        client.grantCapacity(1_000_000);
        Await.until(client::isClosed);

        assertThat(client.failure()).isNull();
        List<SnapshotResponse> chunks = new ArrayList<>(client.sent());
        SnapshotResponse last = chunks.remove(chunks.size() - 1);
        long size = size();
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        for (SnapshotResponse chunk : chunks) {
            file.write(chunk.getBlob().toByteArray());
            assertThat(chunk.getRemainingBytes()).isEqualTo(size - file.size());
            assertThat(chunk.getBlob().size()).isLessThanOrEqualTo(CHUNK_BYTES);
            assertThat(chunk.getVersion()).isEqualTo("3.6.0");
        }
        assertThat(file.size()).isEqualTo((int) size);
        assertThat(last.getRemainingBytes()).isZero();
        assertThat(last.getBlob().toByteArray())
                .isEqualTo(MessageDigest.getInstance("SHA-256").digest(file.toByteArray()));
    }

    @Test
    void a_slow_client_gets_the_whole_snapshot() {
        ManualServerCall<SnapshotResponse> client = new ManualServerCall<>();
        streamer.start(client);
        long received = 0;
        for (int i = 1; i <= 3; i++) {
            client.grantCapacity(1);
            int sent = i;
            Await.until(() -> client.sent().size() == sent);
        }
        while (!client.isClosed()) {
            if (!client.isReady()) {
                client.grantCapacity(2);
            }
        }
        for (SnapshotResponse chunk : client.sent()) {
            received += chunk.getBlob().size();
        }

        assertThat(client.isCompleted()).isTrue();
        assertThat(received).isEqualTo(size() + 32);
    }

    @Test
    void canceled_streams_free_their_places() {
        for (int round = 0; round < 3; round++) {
            List<ManualServerCall<SnapshotResponse>> clients = new ArrayList<>();
            for (int i = 0; i < MAX_STREAMS; i++) {
                clients.add(started());
            }
            clients.forEach(ManualServerCall::cancel);
        }
        ManualServerCall<SnapshotResponse> last = started();
        last.grantCapacity(1_000_000);
        Await.until(last::isClosed);

        assertThat(last.isCompleted()).isTrue();
    }

    /** Starts a stream as soon as one is free. */
    private ManualServerCall<SnapshotResponse> started() {
        while (true) {
            ManualServerCall<SnapshotResponse> client = new ManualServerCall<>();
            streamer.start(client);
            client.grantCapacity(1);
            Await.until(() -> !client.sent().isEmpty() || client.isClosed());
            if (client.failure() == null) {
                return client;
            }
            assertThat(client.failure()).hasMessageContaining("too many requests");
        }
    }

    @Test
    void too_many_streams_are_rejected() {
        for (int i = 0; i < MAX_STREAMS; i++) {
            streamer.start(new ManualServerCall<>());
        }
        ManualServerCall<SnapshotResponse> oneMore = new ManualServerCall<>();
        streamer.start(oneMore);

        assertThat(oneMore.failure()).isNotNull().hasMessageContaining("etcdserver: too many requests");
    }

    @Test
    void a_snapshot_does_not_contain_later_writes() {
        ManualServerCall<SnapshotResponse> client = started();
        long size = size();
        WriteTxn txn = store.begin();
        txn.put(Bytes.fromUtf8("late"), Bytes.fromUtf8("v".repeat(500_000)), 0);
        txn.end();
        store.publish();
        client.grantCapacity(1_000_000);
        Await.until(client::isClosed);

        assertThat(client.sent().stream()
                        .mapToLong(chunk -> chunk.getBlob().size())
                        .sum())
                .isEqualTo(size + 32);
    }

    @Test
    void closing_the_server_releases_the_store_despite_blocked_clients() {
        ManualServerCall<SnapshotResponse> stuck = started();
        streamer.close();
        store.close();
        backend.close();

        assertThat(stuck.isCompleted()).isFalse();
    }

    private long size() {
        try (Backup backup = Backup.of(backend)) {
            return backup.sizeBytes();
        }
    }
}
