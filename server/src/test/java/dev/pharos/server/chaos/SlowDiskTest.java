package dev.pharos.server.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.testkit.await.Pause;
import dev.pharos.wire.proto.etcdserverpb.StatusRequest;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests slow and hanging disks. They must not cause failed elections, lost leases or a long time without a leader. */
@Timeout(240)
@Tag("long")
class SlowDiskTest {
    /** More than twice the TTL of the lease. */
    private static final Duration HANG = Duration.ofSeconds(13);

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    @TempDir
    private Path folder;

    @Test
    void a_lone_member_on_a_slow_disk_elects_itself_at_the_first_attempt() {
        ServerSettings slow = ServerSettings.in(folder).failpoint("raftBeforeSave", "sleep(\"200ms\")");
        try (TestServerProcess server = TestServerProcess.start(slow);
                PlainGrpcConnection connection =
                        new PlainGrpcConnection(slow.ports().client())) {
            long term = connection
                    .maintenance()
                    .status(StatusRequest.getDefaultInstance())
                    .getRaftTerm();
            // The entry that creates the cluster has term 1.
            assertThat(term).as(server::describe).isEqualTo(2);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"walBeforeSync", "beforeCommit"})
    void a_leader_whose_disk_hangs_hands_over_and_no_lease_is_lost(String point) {
        try (ProxiedCluster cluster = new ProxiedCluster(folder, new SplittableRandom(1), UnaryOperator.identity())) {
            cluster.found(3);
            ProxiedMember sick = cluster.leaderOrAny();
            ProxiedMember other = cluster.follower();
            try (LeaseOwner owner = new LeaseOwner(other.connection(), "owned")) {
                assertThat(health(sick)).isEqualTo(200);
                var unused = sick.process().switchFailpoint(point, "sleep(\"" + HANG.toMillis() + "ms\")");
                await(
                        "another member leads",
                        () -> cluster.leader().filter(sick::equals).isEmpty());
                await("the sick member says that it is not well", () -> health(sick) == 503);
                var unusedToo = sick.process().switchFailpoint(point, "off");
                await("the disk answers again", () -> health(sick) == 200);
                assertThat(owner.holdsItsKey()).isTrue();
            }
        }
    }

    private static int health(ProxiedMember member) {
        URI page = URI.create("http://127.0.0.1:" + member.setting().ports().client() + "/health");
        try {
            return HTTP.send(HttpRequest.newBuilder(page).timeout(TIMEOUT).build(), BodyHandlers.ofString())
                    .statusCode();
        } catch (IOException gone) {
            return 0;
        } catch (InterruptedException interruption) {
            Thread.currentThread().interrupt();
            throw new AssertionError(interruption);
        }
    }

    private static void await(String what, BooleanSupplier condition) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (!holds(condition)) {
            if (System.nanoTime() > deadline) {
                throw new AssertionError("not in time: " + what);
            }
            Pause.millis(50);
        }
    }

    private static boolean holds(BooleanSupplier condition) {
        try {
            return condition.getAsBoolean();
        } catch (StatusRuntimeException rejected) {
            return false;
        }
    }
}
