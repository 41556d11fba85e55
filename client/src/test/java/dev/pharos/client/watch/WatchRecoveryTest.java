package dev.pharos.client.watch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.client.Client;
import dev.pharos.client.Requests;
import dev.pharos.client.watch.WatchBatch.Origin;
import dev.pharos.kvstore.datadir.DurableDirectories;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.server.embedded.LocalServer;
import dev.pharos.testkit.disk.DirectoryTrees;
import dev.pharos.testservers.FaultInjectingProxy;
import dev.pharos.wire.error.EtcdError;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Watches after servers have restarted, possibly with other data. */
@Timeout(300)
final class WatchRecoveryTest {
    @TempDir
    private Path directory;

    private final RecordingListener recordingListener = new RecordingListener();

    @Test
    void a_watch_survives_the_restart_of_a_quorum() throws InterruptedException {
        try (LocalCluster cluster = LocalCluster.start(directory, 3)) {
            LocalServer survivor = cluster.followers().get(0);
            List<LocalServer> others = cluster.members().stream()
                    .filter(member -> member != survivor)
                    .toList();
            try (Client client = Client.connect(survivor.endpoint())) {
                client.watch(WatchOptions.key("a").withInitialState(), recordingListener);
                client.kv().put("a", "1");
                recordingListener.await(Map.of("a", "1")::equals);
                others.forEach(LocalServer::stop);
                for (LocalServer other : others) {
                    other.start();
                }
                client.kv().withTimeout(Requests.TIMEOUT).put("a", "2");
                recordingListener.await(Map.of("a", "2")::equals);
                assertThat(recordingListener.drain())
                        .extracting(WatchBatch::origin)
                        .doesNotContain(Origin.RESYNC);
            }
        }
    }

    @Test
    void a_watch_delivers_a_snapshot_after_a_restored_backup() throws InterruptedException, IOException {
        Path data = directory.resolve("data");
        Path backup = directory.resolve("backup");
        try (LocalCluster cluster = LocalCluster.start(data);
                Client client = Client.connect(cluster.endpoint())) {
            client.kv().put("a", "old");
            cluster.member(0).stop();
            DirectoryTrees.copy(data, backup);
            cluster.member(0).start();
            client.watch(WatchOptions.prefix("").withInitialState(), recordingListener);
            for (int i = 0; i < 10; i++) {
                client.kv().put("a", "lost");
                client.kv().put("b", "lost");
            }
            recordingListener.await(Map.of("a", "lost", "b", "lost")::equals);
            cluster.member(0).stop();
            DurableDirectories.remove(data);
            DirectoryTrees.copy(backup, data);
            cluster.member(0).start();
            recordingListener.await(Map.of("a", "old")::equals);
            client.kv().put("c", "new");
            recordingListener.await(Map.of("a", "old", "c", "new")::equals);
        }
    }

    /** Replaces the data of the cluster by a new and longer history. No event reports that the old keys are gone. */
    private void replaceCluster(
            LocalCluster cluster,
            FaultInjectingProxy proxy,
            Client direct,
            List<RecordingListener> copies,
            String... flags)
            throws InterruptedException, IOException {
        long last = direct.kv().put("a", "old").revision();
        for (RecordingListener listener : copies) {
            // Once this event has arrived, the watch is open.
            listener.await(known -> "old".equals(known.get("a")));
        }
        proxy.block();
        cluster.member(0).stop();
        DurableDirectories.remove(directory);
        cluster.member(0).start(flags);
        while (direct.kv().withTimeout(Requests.TIMEOUT).put("a", "new").revision() < last + 3) {
            // Continue until the new history is longer than the old one.
        }
        proxy.heal();
    }

    @Test
    void a_watch_delivers_a_snapshot_if_another_cluster_has_taken_over_the_address()
            throws InterruptedException, IOException {
        try (LocalCluster cluster = LocalCluster.start(directory);
                FaultInjectingProxy proxy = FaultInjectingProxy.forServer(cluster.endpoint());
                Client direct = Client.connect(cluster.endpoint());
                Client client = Client.connect(proxy.endpoint())) {
            direct.kv().put("b", "old");
            client.watch(WatchOptions.prefix("").withInitialState(), recordingListener);
            RecordingListener strict = new RecordingListener();
            client.watch(WatchOptions.prefix("").failOnCompaction(), strict);
            replaceCluster(
                    cluster, proxy, direct, List.of(recordingListener, strict), "--initial-cluster-token=another");
            recordingListener.await(Map.of("a", "new")::equals);
            assertThat(strict.end().is(EtcdError.CLUSTER_ID_MISMATCH)).isTrue();
        }
    }

    @Test
    void a_new_cluster_with_the_same_id_is_detected_by_its_raft_term() throws InterruptedException, IOException {
        try (LocalCluster cluster = LocalCluster.start(directory);
                FaultInjectingProxy proxy = FaultInjectingProxy.forServer(cluster.endpoint());
                Client direct = Client.connect(cluster.endpoint());
                Client client = Client.connect(proxy.endpoint())) {
            cluster.member(0).stop();
            cluster.member(0).start();
            direct.kv().put("b", "old");
            client.watch(WatchOptions.prefix("").withInitialState(), recordingListener);
            replaceCluster(cluster, proxy, direct, List.of(recordingListener));
            recordingListener.await(Map.of("a", "new")::equals);
        }
    }
}
