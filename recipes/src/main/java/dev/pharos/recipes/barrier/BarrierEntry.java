package dev.pharos.recipes.barrier;

import static dev.pharos.wire.internal.DetachedFutures.detach;
import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import dev.pharos.client.kv.Compare;
import dev.pharos.client.kv.Compare.Operator;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.kv.TxnResult;
import dev.pharos.client.lease.KeepAliveLease;
import dev.pharos.client.lease.LeaseState;
import dev.pharos.client.model.KeyValue;
import dev.pharos.client.model.Subscription;
import dev.pharos.recipes.barrier.BarrierParticipant.BarrierView;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Enters a double barrier. After each step it reads the state of the barrier, which alone decides the next step, so
 * lost responses do no harm. One step is under way at a time.
 */
final class BarrierEntry {
    private final BarrierGroup group;
    private final AsyncStepRunner<Long> runner = new AsyncStepRunner<>();

    /** Null before there is a lease; replaced each time this participant has to join again. */
    private volatile @Nullable BarrierParticipant self;

    private BarrierEntry(BarrierGroup group) {
        this.group = group;
    }

    /** Starts to enter. If the session has no lease, this waits for one. */
    static BarrierEntry start(BarrierGroup group) {
        BarrierEntry entry = new BarrierEntry(group);
        entry.runner.await(group.session().leaseAsync(), entry::start);
        return entry;
    }

    private void start(KeepAliveLease lease) {
        Subscription leaseSubscription = lease.addListener(state -> {
            if (state == LeaseState.LOST) {
                opened().completeExceptionally(group.leaseLostException());
            }
        });
        whenDone(opened(), (opened, failure) -> leaseSubscription.close());
        join(lease);
    }

    /** Empty as long as there was no lease. */
    Optional<BarrierParticipant> participant() {
        return Optional.ofNullable(self);
    }

    BarrierParticipant self() {
        return participant().orElseThrow();
    }

    /** Completes with the revision at which the barrier opened. */
    CompletableFuture<Long> opened() {
        return runner.result();
    }

    /** Joins the waiting participants, unless a group is inside. */
    private void join(KeepAliveLease lease) {
        BarrierParticipant newcomer = group.newParticipant(lease);
        self = newcomer;
        runner.write(newcomer::join, view -> {
            if (view.self().isPresent()) {
                evaluate(view);
            } else {
                view.ready().ifPresentOrElse(ready -> awaitNextGroup(ready, view.first()), this::joinAgain);
            }
        });
    }

    private void joinAgain() {
        join(self().lease());
    }

    /**
     * Waits until the group has left. Its first participant leaves last. If that participant crashes inside, another
     * participant becomes the first, or no participant remains to delete the ready key.
     */
    private void awaitNextGroup(KeyValue ready, Optional<KeyValue> first) {
        Txn cleanup = Txn.when(Compare.unchanged(ready)).then(Delete.key(ready.key()));
        first.ifPresentOrElse(
                participant -> runner.await(group.awaitDeletion(participant), left -> joinAgain()),
                () -> runner.write(() -> self().commitWithRetries(cleanup), done -> joinAgain()));
    }

    private void readView() {
        runner.await(self().readView(), this::evaluate);
    }

    private void evaluate(BarrierView view) {
        if (view.self().isEmpty()) {
            opened().completeExceptionally(group.leaseLostException());
        } else if (view.openedAt().isPresent()) {
            opened().complete(view.openedAt().get());
        } else if (view.ready().isPresent()) {
            runner.write(self()::leave, left -> joinAgain());
        } else if (view.count() >= group.size()) {
            runner.write(this::open, done -> readView());
        } else {
            runner.await(group.awaitChange(self()), event -> readView());
        }
    }

    /** Opens the barrier for the first participants, if the group is still complete. */
    private CompletableFuture<TxnResult> open() {
        Txn request = Txn.of(group.participants().limit(group.size()));
        return self().commitWithRetries(request).thenCompose(view -> {
            List<KeyValue> members = view.get(0).keyValues();
            return members.size() == group.size()
                    ? openFor(members.get(group.size() - 1))
                    : CompletableFuture.completedFuture(view);
        });
    }

    private CompletableFuture<TxnResult> openFor(KeyValue last) {
        return self().commitWithRetries(Txn.when(Compare.absent(group.readyKey()), Compare.unchanged(last))
                .then(Put.of(group.readyKey(), Long.toString(last.createRevision()))));
    }

    /**
     * Withdraws, unless the group is complete, because the group would then lack a participant. Completes with the
     * revision at which the barrier opened if this participant is inside.
     */
    CompletableFuture<Optional<Long>> leaveIfIncomplete() {
        opened().cancel(false);
        return runner.writesDone()
                .thenCompose(done -> self == null
                        ? CompletableFuture.completedFuture(Optional.empty())
                        : self().readView().thenCompose(this::withdrawFrom));
    }

    private CompletableFuture<Optional<Long>> withdrawFrom(BarrierView view) {
        if (view.self().isEmpty() || view.openedAt().isPresent()) {
            return CompletableFuture.completedFuture(view.openedAt());
        }
        if (view.ready().isPresent()) {
            return self().leave().thenApply(left -> Optional.empty());
        }
        if (view.count() >= group.size()) {
            return open().thenCompose(done -> leaveIfIncomplete());
        }
        Compare hasNoNewParticipant = Compare.createRevision(
                        Bytes.fromUtf8(self().key()), Operator.LESS, view.revision() + 1)
                .forAll(KeyRange.prefix(Bytes.fromUtf8(group.waitersPrefix())));
        Txn leaving =
                Txn.when(Compare.absent(group.readyKey()), hasNoNewParticipant).then(Delete.key(self().key()));
        return self().commitWithRetries(leaving).thenCompose(left -> leaveIfIncomplete());
    }

    /** Withdraws, even if the group is complete. */
    void cancel() {
        detach(leaveIfIncomplete().thenAccept(inside -> participant().ifPresent(own -> detach(own.leave()))));
    }
}
