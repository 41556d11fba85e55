package dev.pharos.kvstore.proposal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.wire.error.EtcdError;
import java.nio.file.Path;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LinearizableReadsTest {
    private static final LinearizableReads.ReadCallbacks NO_CALLBACKS =
            new LinearizableReads.ReadCallbacks(() -> {}, () -> {});

    @TempDir
    private Path home;

    private SingleMemberCluster member;
    private LinearizableReads reads;

    @BeforeEach
    void start() {
        member = new SingleMemberCluster(home);
        reads = new LinearizableReads(member.node, SingleMemberCluster.ID, NO_CALLBACKS, tenant -> Runnable::run);
    }

    @AfterEach
    void stop() {
        member.close();
    }

    @Test
    void without_a_leader_a_read_times_out() throws Exception {
        assertThat(ProposerTest.error(reads.confirm())).isEqualTo(EtcdError.TIMEOUT);
    }

    @Test
    void a_sole_voter_uses_the_read_index_once_per_term() throws Exception {
        member.lead();
        reads.confirm().get(20, TimeUnit.SECONDS);
        // The confirmation of the term needs the status after the first read; concurrent reads use the read index too.
        while (!reads.confirm().isDone()) {
            Thread.onSpinWait();
        }

        assertThat(reads.confirm()).isDone();
    }

    @Test
    void only_the_sole_voter_skips_the_read_index() throws Exception {
        LinearizableReads other =
                new LinearizableReads(member.node, SingleMemberCluster.ID + 1, NO_CALLBACKS, tenant -> Runnable::run);
        member.lead();

        for (int i = 0; i < 20; i++) {
            other.confirm().get(20, TimeUnit.SECONDS);
        }
    }

    @Test
    void reads_are_rejected_after_the_member_has_stopped() throws Exception {
        member.node.close();

        assertThat(ProposerTest.error(reads.confirm())).isEqualTo(EtcdError.STOPPED);
    }

    @Test
    void the_work_of_a_read_is_left_to_the_executor_of_its_tenant() throws Exception {
        BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
        LinearizableReads handedOver =
                new LinearizableReads(member.node, SingleMemberCluster.ID + 1, NO_CALLBACKS, tenant -> tasks::add);
        member.lead();

        CompletableFuture<Thread> worker = handedOver.confirm().thenApply(confirmed -> Thread.currentThread());
        tasks.take().run();

        assertThat(worker).isCompletedWithValue(Thread.currentThread());
    }
}
