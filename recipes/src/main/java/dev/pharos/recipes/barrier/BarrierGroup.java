package dev.pharos.recipes.barrier;

import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.Get.SortField;
import dev.pharos.client.lease.KeepAliveLease;
import dev.pharos.client.model.KeyValue;
import dev.pharos.recipes.atomic.DistributedAtomicValue;
import dev.pharos.recipes.atomic.VersionedValue;
import dev.pharos.recipes.session.Session;
import dev.pharos.recipes.session.SessionLostException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/**
 * The group that meets at a double barrier, and its keys: {@code KEY/waiters/...} for each participant that has entered
 * and not left, and {@code KEY/ready} from when all have entered until the last one has left. The value of
 * {@code KEY/ready} is the create revision of the group's last participant; later participants wait for the next group.
 */
record BarrierGroup(Session session, String key, int size) {
    /** A process may take part several times with the same lease; the number keeps the keys apart. */
    private static final AtomicLong PARTICIPANTS = new AtomicLong();

    String readyKey() {
        return key + "/ready";
    }

    String waitersPrefix() {
        return key + "/waiters/";
    }

    BarrierParticipant newParticipant(KeepAliveLease lease) {
        return new BarrierParticipant(this, lease, Long.toHexString(lease.id()) + "." + PARTICIPANTS.incrementAndGet());
    }

    SessionLostException leaseLostException() {
        return new SessionLostException(
                "the session lost its lease at the barrier " + key + "; enter the barrier again");
    }

    /** Go clients write an empty value, which opens the barrier for all waiting participants. */
    static long lastMemberRevision(KeyValue ready) {
        return ready.value().isEmpty()
                ? ready.createRevision()
                : Long.parseLong(ready.value().toUtf8());
    }

    /** All participants, in the order of arrival. */
    Get participants() {
        return Get.prefix(waitersPrefix()).ascendingBy(SortField.CREATE_REVISION);
    }

    /** The first participant of those that arrived up to this revision. */
    Get firstUpTo(long revision) {
        return participants().createdBetween(0, revision).limit(1);
    }

    Get lastUpTo(long revision) {
        return Get.prefix(waitersPrefix())
                .descendingBy(SortField.CREATE_REVISION)
                .createdBetween(0, revision)
                .limit(1);
    }

    /** Completes when the barrier is open, or when the key of this participant is gone. */
    CompletableFuture<?> awaitChange(BarrierParticipant participant) {
        CompletableFuture<?> open = awaitValue(readyKey(), Optional::isPresent);
        CompletableFuture<?> deleted = awaitValue(participant.key(), Optional::isEmpty);
        CompletableFuture<?> changed = CompletableFuture.anyOf(open, deleted);
        whenDone(changed, (ignored, failure) -> {
            open.cancel(false);
            deleted.cancel(false);
        });
        return changed;
    }

    CompletableFuture<?> awaitDeletion(KeyValue pair) {
        return awaitValue(
                pair.key().toUtf8(),
                current -> current.isEmpty() || current.get().revision() != pair.modRevision());
    }

    private CompletableFuture<Optional<VersionedValue<String>>> awaitValue(
            String name, Predicate<Optional<VersionedValue<String>>> condition) {
        return DistributedAtomicValue.ofString(session.client(), name).awaitValueAsync(condition);
    }
}
