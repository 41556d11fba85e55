package dev.pharos.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import dev.pharos.client.Client;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.testkit.engine.EngineTestKit;

/** Runs test classes that use the extension, as JUnit runs those of users. */
class LocalClusterExtensionTest {
    private static final AtomicReference<Path> FOLDER = new AtomicReference<>();

    @Test
    void one_cluster_serves_all_tests_of_a_class_and_leaves_nothing() {
        EngineTestKit.engine("junit-jupiter")
                .selectors(selectClass(WithParameter.class))
                .execute()
                .testEvents()
                .assertStatistics(tests -> tests.succeeded(3).failed(0));
        assertThat(Files.exists(FOLDER.get())).isFalse();
    }

    @Test
    void the_store_is_empty_before_each_test_if_wanted() {
        EngineTestKit.engine("junit-jupiter")
                .selectors(selectClass(WithEmptyStore.class))
                .execute()
                .testEvents()
                .assertStatistics(tests -> tests.succeeded(2).failed(0));
    }

    @Test
    void members_run_in_their_own_class_loader_and_can_be_restarted(@TempDir Path directory) throws Exception {
        ClassLoader servers =
                Isolated.ofClass("io.netty.channel.Channel").type().getClassLoader();
        assertThat(servers.getParent()).isEqualTo(ClassLoader.getPlatformClassLoader());
        try (LocalCluster cluster = LocalCluster.start(directory, 3);
                Client client = Client.builder().endpoints(cluster.clientUrls()).build()) {
            client.kv().put("a", "1");
            LocalServer leader = cluster.leader();
            assertThat(cluster.followers()).hasSize(2).doesNotContain(leader);
            leader.stop();
            assertThat(leader.isRunning()).isFalse();
            assertThat(cluster.leader()).isNotEqualTo(leader);
            leader.start();
            assertThat(cluster.members()).contains(leader);
            assertThat(client.kv().get("a")).isPresent();
        }
        assertThatThrownBy(() -> LocalCluster.start(directory, "--no-such-flag"))
                .hasMessageContaining("no-such-flag");
    }

    @Test
    void outside_of_tests_there_is_no_cluster() {
        assertThatThrownBy(() -> new LocalClusterExtension().cluster())
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("must be static");
    }

    @ExtendWith(LocalClusterExtension.class)
    static final class WithParameter {
        @Test
        void writes(LocalCluster cluster) {
            FOLDER.set(cluster.member(0).dataDir());
            write(cluster);
        }

        @Nested
        final class Inner {
            @Test
            void shares_it(LocalCluster cluster) {
                is_the_same(cluster);
            }
        }

        @Test
        void is_the_same(LocalCluster cluster) {
            assertThat(cluster.member(0).dataDir())
                    .isEqualTo(FOLDER.updateAndGet(
                            known -> known == null ? cluster.member(0).dataDir() : known));
        }
    }

    static final class WithEmptyStore {
        @RegisterExtension
        static final LocalClusterExtension PHAROS =
                LocalClusterExtension.withMembers(1).withEmptyStore();

        @Test
        void writes_first() {
            writesIntoAnEmptyStore();
        }

        @Test
        void writes_second() {
            writesIntoAnEmptyStore();
        }

        private static void writesIntoAnEmptyStore() {
            try (Client client = Client.connect(PHAROS.cluster().clientUrl())) {
                assertThat(client.kv().get("a")).isEmpty();
            }
            write(PHAROS.cluster());
        }
    }

    private static void write(LocalCluster cluster) {
        try (Client client = Client.connect(cluster.clientUrl())) {
            client.kv().put("a", "1");
        }
    }
}
