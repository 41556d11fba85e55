package dev.pharos.cli.golden;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.cli.frame.BatchedDeletion;
import dev.pharos.client.Client;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.GetResult;
import dev.pharos.client.kv.Kv;
import dev.pharos.client.kv.Operation;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testservers.ServerProcesses;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SplitDeletionTest {
    @Test
    void a_split_deletion_removes_exactly_its_range_in_several_requests(@TempDir Path folder) throws Exception {
        try (LocalCluster cluster = LocalCluster.start(folder);
                Client client = Client.connect(cluster.endpoint())) {
            for (int first = 0; first < 2500; first += 100) {
                client.kv()
                        .commit(Txn.of(IntStream.range(first, first + 100)
                                .mapToObj(i -> Put.of("p/" + i, ""))
                                .toArray(Operation[]::new)));
            }
            long revision = client.kv()
                    .commit(Txn.of(Put.of("p", ""), Put.of("p0", "")))
                    .revision();

            ProgramResult result = EtcdctlProgram.inProcess()
                    .run(List.of("--endpoints=" + cluster.endpoint(), "del", "p/", "--prefix", "--split"), "");

            GetResult left = client.kv().get(Get.prefix("p"));
            assertThat(result.out()).isEqualTo("2500\n");
            assertThat(left.keyValues()).extracting(pair -> pair.key().toUtf8()).containsExactly("p", "p0");
            assertThat(left.revision()).isEqualTo(revision + 3);
        }
    }

    @Test
    @Tag("long")
    void a_command_trims_a_range_that_the_member_rejects_as_too_large(@TempDir Path folder) {
        try (ServerProcesses member = new ServerProcesses(folder, 1);
                Client client = Client.connect(member.endpoints())) {
            Kv kv = client.kv().withTimeout(Duration.ofMinutes(1));
            kv.put("p0", "");
            for (int i = 0; i < 340; i++) {
                kv.put("p/" + i + "k".repeat(100_000), "");
            }
            KeyRange range = KeyRange.prefix(Bytes.fromUtf8("p/"));
            assertThatThrownBy(() -> kv.delete(Delete.range(range))).hasMessageContaining("changed bytes");

            BatchedDeletion.withTrimming(() -> BatchedDeletion.trim(kv, range), () -> kv.delete(Delete.range(range)));

            assertThat(kv.get(Get.prefix("p")).keyValues())
                    .extracting(pair -> pair.key().toUtf8())
                    .containsExactly("p0");
        }
    }
}
