package dev.pharos.server.several;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.server.blackbox.MemoryFolder;
import dev.pharos.server.blackbox.WatchRecorder;
import dev.pharos.server.chaos.ServerSettings;
import dev.pharos.testkit.selection.Campaigns;
import dev.pharos.wire.proto.etcdserverpb.WatchCreateRequest;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests three members that keep little of their logs, so that a member that was down needs a snapshot. */
@TestInstance(Lifecycle.PER_CLASS)
@Timeout(240)
@Tag("long")
class CatchUpTest {
    private static final int MORE_THAN_IS_KEPT = 300;
    private static final String INSTALLED = "applied snapshot";
    private static final List<String> POINTS = List.of(
            "raftAfterSaveSnap",
            "raftBeforeApplySnap",
            "raftBeforeSaveSnap",
            "applyBeforeOpenSnapshot",
            "applyAfterOpenSnapshot",
            "raftAfterApplySnap");

    private ProcessCluster cluster;

    @BeforeAll
    void found(@TempDir(factory = MemoryFolder.class) Path folder) {
        cluster = ProcessCluster.ofThree(folder, ServerSettings::forgetful);
    }

    @AfterEach
    void agree() {
        cluster.heal();
        cluster.assertEqual();
    }

    @AfterAll
    void close() {
        cluster.close();
    }

    @Test
    void a_member_that_was_away_for_long_comes_back_by_a_snapshot_while_others_write() {
        ClusterProcessMember away = cluster.follower();
        away.process().kill9();
        long unused = PutBurst.through(cluster.leader(), MORE_THAN_IS_KEPT, 100);
        try (Writer writer = new Writer(cluster)) {
            writer.awaitMore(10);
            away.restart();
            away.process().awaitOutput(INSTALLED);
            writer.awaitMore(50);
            writer.assertNothingIsLost(away);
        }
    }

    @Test
    void watches_and_leases_go_on_over_the_installation_of_a_snapshot() throws Exception {
        ClusterProcessMember away = cluster.follower();
        // The output of the old process may report the snapshot of another test.
        away.restart();
        long lease = LeasedKeys.put(away, "leased", 600);
        WatchRecorder watch = WatchRecorder.open(away.connection());
        long begin = watch.create(WatchCreateRequest.newBuilder()
                                .setKey(ClusterProcessMember.ALL)
                                .setRangeEnd(ClusterProcessMember.ALL))
                        .getHeader()
                        .getRevision()
                + 1;
        away.pause();
        // More than the 16 MiB that a leader with this heap sends ahead to a member that doesn't respond.
        long end = PutBurst.through(cluster.leader(), 3_000, 8_000);
        away.resume();
        away.process().awaitOutput(INSTALLED);
        Await.answer("the member has caught up", () -> away.get("leased"));
        assertThat(watch.events((int) (end - begin + 1)))
                .extracting(event -> event.getKv().getModRevision())
                .isEqualTo(LongStream.rangeClosed(begin, end).boxed().toList());
        watch.close();
        assertThat(away.renew(lease)).isEqualTo(600);
    }

    @Test
    @Tag("campaign")
    void an_installation_that_is_cut_off_anywhere_is_made_good_by_the_next_start() {
        int points = Campaigns.isRunning() ? POINTS.size() : 2;
        for (String point : POINTS.subList(0, points)) {
            ClusterProcessMember away = cluster.follower();
            away.process().kill9();
            long unused = PutBurst.through(cluster.leader(), MORE_THAN_IS_KEPT, 100);
            away.launchWith(point, "panic");
            int exit = away.process().awaitEnd();
            assertThat(exit).as("%s: %s", point, away.process().describe()).isNotZero();
            away.restart();
            cluster.assertEqual();
        }
    }

    @Test
    void a_sender_that_dies_meanwhile_is_replaced_by_the_next_leader() {
        ClusterProcessMember away = cluster.follower();
        away.process().kill9();
        ClusterProcessMember sender = cluster.leader();
        // Large enough that the transfer takes a while.
        long revision = PutBurst.through(sender, 150, 256 << 10);
        away.launch();
        away.process().awaitOutput("receiving database snapshot");
        sender.process().kill9();
        away.awaitReady();
        away.process().awaitOutput(INSTALLED);
        assertThat(away.revisionHere()).isGreaterThanOrEqualTo(revision);
        assertThat(cluster.leader()).isNotEqualTo(sender);
    }

    @Test
    void a_receiver_that_is_killed_meanwhile_begins_again() {
        ClusterProcessMember away = cluster.follower();
        away.process().kill9();
        long unused = PutBurst.through(cluster.leader(), 150, 256 << 10);
        away.launch();
        away.process().awaitOutput("receiving database snapshot");
        away.process().kill9();
        away.restart();
        cluster.assertEqual();
        away.process().awaitOutput(INSTALLED);
    }
}
