package dev.pharos.kvstore.proposal;

import static dev.pharos.kvstore.validation.TestRequests.put;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import dev.pharos.kvstore.apply.AppliedResult;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.kvstore.proposal.Proposer.RequestIdGenerator;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.etcdserverpb.InternalRaftRequest;
import dev.pharos.wire.proto.etcdserverpb.PutResponse;
import dev.pharos.wire.proto.etcdserverpb.RequestHeader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("core")
class ProposerTest {
    private static final Proposer.Limits WIDE = new Proposer.Limits(1 << 20, 1 << 20, 20_000);

    @TempDir
    private Path home;

    private SingleMemberCluster member;

    @BeforeEach
    void start() {
        member = new SingleMemberCluster(home);
    }

    @AfterEach
    void stop() {
        member.close();
    }

    @Test
    void a_command_completes_when_its_change_is_visible() throws Exception {
        member.lead();
        Proposer proposer = member.proposer(WIDE);

        for (long revision = 2; revision < 20; revision++) {
            AppliedResult appliedResult = ended(proposer.propose(command("a", 10)));
            assertThat(appliedResult.response(PutResponse.class).getHeader().getRevision())
                    .isEqualTo(revision);
            assertThat(member.store().revision()).isEqualTo(revision);
        }
        assertThat(proposer.pending()).isZero();
        assertThat(member.failures()).isZero();
    }

    @Test
    void a_command_can_have_exactly_the_maximum_size() throws Exception {
        member.lead();
        int size = command("a", 1000)
                .setHeader(RequestHeader.newBuilder()
                        .setID(new RequestIdGenerator(SingleMemberCluster.ID, 1_000_000).nextId()))
                .build()
                .getSerializedSize();
        Proposer proposer = member.proposer(new Proposer.Limits(size, 1 << 20, 20_000));

        assertThat(ended(proposer.propose(command("a", 1000))).response(PutResponse.class))
                .isNotNull();
        assertThat(error(proposer.propose(command("a", 1001)))).isEqualTo(EtcdError.REQUEST_TOO_LARGE);
    }

    @Test
    void a_command_is_retried_until_there_is_a_leader() throws Exception {
        Proposer proposer = member.proposer(WIDE);
        CompletableFuture<AppliedResult> early = proposer.propose(command("a", 10));
        assertThat(proposer.pending()).isEqualTo(1);
        member.lead();

        assertThat(ended(early).response(PutResponse.class).getHeader().getRevision())
                .isEqualTo(2);
    }

    @Test
    void a_command_times_out_without_a_leader() throws Exception {
        Proposer proposer = member.proposer(new Proposer.Limits(1 << 20, 1 << 20, 100));

        assertThat(error(proposer.propose(command("a", 10)))).isEqualTo(EtcdError.CONTEXT_DEADLINE_EXCEEDED);
        assertThat(member.failures()).isEqualTo(1);
        assertThat(proposer.pending()).isZero();
    }

    @Test
    void the_size_of_pending_commands_is_limited() throws Exception {
        Proposer proposer = member.proposer(new Proposer.Limits(1 << 20, 3000, 20_000));
        CompletableFuture<AppliedResult> first = proposer.propose(command("a", 1000));
        assertThat(error(proposer.propose(command("b", 1000)))).isEqualTo(EtcdError.TOO_MANY_REQUESTS);
        member.lead();
        ended(first);

        for (int i = 0; i < 20; i++) {
            assertThat(ended(proposer.propose(command("c", 1000))).response(Message.class))
                    .isNotNull();
        }
    }

    @Test
    void commands_of_an_event_loop_turn_are_proposed_together() throws Exception {
        member.lead();
        List<Runnable> endOfTurn = new ArrayList<>();
        Proposer proposer = member.proposer(WIDE, endOfTurn::add);

        CompletableFuture<AppliedResult> first = proposer.propose(command("a", 10));
        CompletableFuture<AppliedResult> second = proposer.propose(command("b", 10));
        assertThat(endOfTurn).hasSize(2);
        assertThat(new HashSet<>(endOfTurn)).hasSize(1);
        endOfTurn.get(0).run();
        assertThat(ended(first).response(PutResponse.class).getHeader().getRevision())
                .isEqualTo(2);
        assertThat(ended(second).response(PutResponse.class).getHeader().getRevision())
                .isEqualTo(3);
    }

    @Test
    void a_command_for_a_term_is_rejected_in_other_terms() throws Exception {
        Proposer proposer = member.proposer(WIDE);
        assertThat(error(proposer.proposeInTerm(1, command("a", 1)))).isEqualTo(EtcdError.NOT_LEADER);
        member.lead();
        ended(proposer.propose(command("a", 1)));
        long term = member.node.status().term();

        assertThat(error(proposer.proposeInTerm(term - 1, command("b", 1)))).isEqualTo(EtcdError.NOT_LEADER);
        assertThat(ended(proposer.proposeInTerm(term, command("b", 1))).response(Message.class))
                .isNotNull();
    }

    @Test
    void commands_are_rejected_after_the_member_has_stopped() throws Exception {
        Proposer proposer = member.proposer(WIDE);
        member.node.close();

        assertThat(error(proposer.propose(command("a", 1)))).isEqualTo(EtcdError.STOPPED);
        assertThat(proposer.pending()).isZero();
    }

    @Test
    void concurrent_commands_get_different_revisions() throws Exception {
        member.lead();
        Proposer proposer = member.proposer(WIDE);
        List<CompletableFuture<AppliedResult>> all = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            all.add(proposer.propose(command("k" + i, 5)));
        }
        HashSet<Long> revisions = new HashSet<>();
        for (CompletableFuture<AppliedResult> each : all) {
            revisions.add(ended(each).response(PutResponse.class).getHeader().getRevision());
        }

        assertThat(revisions).hasSize(300);
    }

    private static InternalRaftRequest.Builder command(String key, int valueBytes) {
        return InternalRaftRequest.newBuilder().setPut(put(key, "v".repeat(valueBytes)));
    }

    private static AppliedResult ended(CompletableFuture<AppliedResult> proposed) throws Exception {
        return proposed.get(20, TimeUnit.SECONDS);
    }

    static EtcdError error(CompletableFuture<?> rejected) throws Exception {
        try {
            rejected.get(20, TimeUnit.SECONDS);
        } catch (ExecutionException failure) {
            if (failure.getCause() instanceof RequestRejectedException rejectedException) {
                return rejectedException.error();
            }
            throw failure;
        }
        throw new AssertionError("not refused");
    }
}
