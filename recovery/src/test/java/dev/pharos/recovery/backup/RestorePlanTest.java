package dev.pharos.recovery.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.client.Client;
import dev.pharos.client.kv.Delete;
import dev.pharos.recipes.atomic.DistributedAtomicLong;
import dev.pharos.recipes.lock.DistributedLock;
import dev.pharos.recipes.session.Session;
import dev.pharos.recovery.backup.RestorePlan.Choice;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.wire.proto.etcdserverpb.AuthUserChangePasswordRequest;
import dev.pharos.wire.value.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a restore does with counters, users and locks that are newer than the restored point. */
@Timeout(120)
final class RestorePlanTest {
    private static final Optional<Choice> KEEP = Optional.of(Choice.KEEP);
    private static final Optional<Choice> REVERT = Optional.of(Choice.REVERT);
    private static final Optional<Choice> UNDECIDED = Optional.empty();

    private BackedUpCluster site;

    @BeforeEach
    void start(@TempDir Path folder) throws Exception {
        site = new BackedUpCluster(folder, 1);
        site.backUp();
    }

    @AfterEach
    void stop() throws IOException {
        site.close();
    }

    private RestorePlan plan(long revision, Optional<Choice> counters, Optional<Choice> users) throws Exception {
        return site.plan(
                new RestorePlan.Options(new Moment.Revision(revision), counters, users, Optional.of(Duration.ZERO)));
    }

    private RestorePlan planWait(long revision, Optional<Duration> wait) throws Exception {
        return site.plan(new RestorePlan.Options(new Moment.Revision(revision), UNDECIDED, UNDECIDED, wait));
    }

    @ParameterizedTest
    @ValueSource(strings = {"apps/orders/counters/tickets", "apps/orders/data/tickets", "orders/tickets"})
    void a_counter_goes_back_only_if_the_operator_says_so(String key) throws Exception {
        DistributedAtomicLong counter = DistributedAtomicLong.of(site.client, key);
        counter.add(70);
        long good = site.put("orders/days", "3");
        site.put("orders/days", "300");
        counter.add(615);
        DistributedAtomicLong.of(site.client, key + "-new").add(5);
        site.backUp();

        assertThatThrownBy(() -> plan(good, UNDECIDED, KEEP))
                .hasMessageContainingAll(
                        key + " would go back from 685 to 70",
                        key + "-new would go back from 5 to 0",
                        "--counters keep")
                .hasMessageNotContainingAny("days", "--users");
        for (Optional<Choice> choice : List.of(KEEP, REVERT)) {
            try (LocalCluster restored = LocalCluster.start(site.write(plan(good, choice, UNDECIDED)))) {
                Client client = site.connect(restored.endpoint(), "", "");
                assertThat(DistributedAtomicLong.of(client, key).increment()).isEqualTo(choice.equals(KEEP) ? 686 : 71);
                assertThat(DistributedAtomicLong.of(client, key + "-new").get()).isEqualTo(choice.equals(KEEP) ? 5 : 0);
                assertThat(client.kv().get("orders/days").orElseThrow().value().toUtf8())
                        .isEqualTo("3");
            }
        }
    }

    @Test
    void a_counter_that_was_deleted_and_started_again_keeps_its_highest_value() throws Exception {
        DistributedAtomicLong busy = DistributedAtomicLong.of(site.client, "apps/orders/counters/busy");
        DistributedAtomicLong quiet = DistributedAtomicLong.of(site.client, "apps/orders/counters/quiet");
        busy.add(70);
        quiet.add(9);
        long good = site.put("a", "");
        busy.add(615);
        site.client.kv().delete(Delete.prefix("apps/orders/counters/"));
        busy.increment();
        quiet.increment();
        site.backUp();
        site.client.kv().compact(site.put("a", "later"));
        site.backUp(site.client, new ContinuousBackup.Schedule(Duration.ofHours(6), true, Duration.ofDays(7)));

        assertThat(plan(good, KEEP, UNDECIDED).kept().counters())
                .containsExactly(Map.entry(Bytes.fromUtf8("apps/orders/counters/busy"), 685L));
    }

    @Test
    void an_overwritten_counter_keeps_its_highest_value_and_a_decremented_one_its_last() throws Exception {
        DistributedAtomicLong tickets = DistributedAtomicLong.of(site.client, "apps/orders/counters/tickets");
        DistributedAtomicLong stock = DistributedAtomicLong.of(site.client, "apps/orders/counters/stock");
        tickets.add(70);
        long good = site.put("a", "");
        tickets.add(615);
        site.put("apps/orders/counters/tickets", "0");
        tickets.add(3);
        stock.add(10);
        stock.add(-4);
        site.backUp();

        assertThat(plan(good, KEEP, UNDECIDED).kept().counters().values()).containsExactly(6L, 685L);
    }

    @Test
    void a_retired_password_works_again_only_if_the_operator_says_so() throws Exception {
        site.addUser("orders", "old");
        site.enableAuthentication();
        long good = site.put("a", "1");
        site.put("a", "2");
        site.client
                .rpc()
                .auth()
                .changePassword(
                        AuthUserChangePasswordRequest.newBuilder()
                                .setName("orders")
                                .setPassword("new")
                                .build(),
                        BackedUpCluster.TIMEOUT)
                .join();
        site.backUp(site.client, new ContinuousBackup.Schedule(Duration.ofHours(6), true, Duration.ofDays(7)));

        assertThatThrownBy(() -> plan(good, KEEP, UNDECIDED))
                .hasMessageContainingAll("the user orders would have its earlier password", "--users keep");
        for (Optional<Choice> choice : List.of(KEEP, REVERT)) {
            try (LocalCluster restored = LocalCluster.start(site.write(plan(good, UNDECIDED, choice)))) {
                Client valid = site.connect(restored.endpoint(), "orders", choice.equals(KEEP) ? "new" : "old");
                Client invalid = site.connect(restored.endpoint(), "orders", choice.equals(KEEP) ? "old" : "new");
                assertThat(valid.kv().get("a").orElseThrow().value().toUtf8()).isEqualTo("1");
                assertThatThrownBy(() -> invalid.kv().get("a")).hasMessageContaining("authentication failed");
            }
        }
    }

    @Test
    void the_wait_covers_the_locks_that_were_acquired_after_the_restored_point() throws Exception {
        long good = site.put("a", "1");
        try (Session session = Session.open(site.client, Duration.ofMinutes(5))) {
            DistributedLock.of(session, "locks/report").acquire(BackedUpCluster.TIMEOUT);
            site.backUp();
        }
        assertThat(planWait(good, Optional.empty()).leaseWait()).hasMinutes(5);
        assertThat(planWait(good, Optional.of(Duration.ofSeconds(10))).remarks())
                .singleElement()
                .asString()
                .contains("locks/report", "two holders");

        try (Session session = Session.open(site.client, Duration.ofHours(24))) {
            DistributedLock.of(session, "locks/month-end").acquire(BackedUpCluster.TIMEOUT);
            site.backUp();
        }
        assertThatThrownBy(() -> planWait(good, Optional.empty()))
                .hasMessageContainingAll("locks/month-end", "--lease-wait 24h0m0s");
        assertThat(planWait(good, Optional.of(Duration.ofHours(24))).remarks()).isEmpty();
    }
}
