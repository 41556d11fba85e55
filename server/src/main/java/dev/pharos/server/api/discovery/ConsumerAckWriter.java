package dev.pharos.server.api.discovery;

import static dev.pharos.wire.internal.DetachedFutures.detach;
import static dev.pharos.wire.internal.DetachedFutures.whenDone;
import static java.util.Objects.requireNonNullElse;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import dev.pharos.formats.internal.ConsumerAck;
import dev.pharos.kvstore.auth.Principal;
import dev.pharos.kvstore.operations.KvOperations;
import dev.pharos.kvstore.operations.LeaseOperations;
import dev.pharos.wire.error.ErrorExplanation;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.CompletionCause;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrantRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseRevokeRequest;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import dev.pharos.wire.proto.pharospb.Position;
import dev.pharos.wire.value.Bytes;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes the acknowledgement keys for one tenant's groups of consumers, with one transaction at a time, and with the
 * permissions and quotas of that tenant. The keys are attached to a lease that this member renews while there are
 * consumers. If the member dies, the keys therefore remain for as long as its consumers have to find another member.
 *
 * <p>Thread-safe: guarded by this object's monitor, which also guards the groups.
 */
final class ConsumerAckWriter {

    private static final long TTL_SECONDS = 10;

    private static final int TICKS_PER_RENEWAL = 2;

    /** How often the writer checks for keys that another client has deleted. */
    private static final int TICKS_PER_CHECK = 5;

    private static final long NO_LEASE = 0;

    private final KvOperations kv;

    private final LeaseOperations leases;

    private final Principal principal;
    private final int maxOperations;

    @GuardedBy("this")
    private final Map<ByteString, ConsumerGroup> groups = newPrefixMap();

    /** Groups to write as soon as possible. */
    @GuardedBy("this")
    private final Set<ConsumerGroup> urgent = new LinkedHashSet<>();

    /** Why the keys of some prefixes cannot be written, until {@link #takeRejections} is called. */
    @GuardedBy("this")
    private final Map<ByteString, Status> rejections = newPrefixMap();

    /**
     * Groups whose counts or names have changed since the last tick. They wait for one whole tick, because the
     * consumers of a group acknowledge a drain one after the other, and only the last one should cause a write.
     */
    @GuardedBy("this")
    private final Set<ConsumerGroup> changed = new LinkedHashSet<>();

    /** Groups to write at the next tick. */
    @GuardedBy("this")
    private final Set<ConsumerGroup> due = new LinkedHashSet<>();

    @GuardedBy("this")
    private long lease = NO_LEASE;

    @GuardedBy("this")
    private boolean isWriting;

    /** The last request has failed, and is retried at the next tick. */
    @GuardedBy("this")
    private boolean isPaused;

    @GuardedBy("this")
    private int ticks;

    /** A transaction was rejected, so groups are written one at a time until it is known which one is the cause. */
    @GuardedBy("this")
    private boolean isIsolatingRejection;

    ConsumerAckWriter(KvOperations kv, LeaseOperations leases, Principal principal, int maxOperations) {
        this.principal = principal;
        this.kv = kv;
        this.leases = leases;
        this.maxOperations = maxOperations;
    }

    /** Clients choose the prefixes, and could choose thousands with the same hash code. */
    static <T> Map<ByteString, T> newPrefixMap() {
        return new TreeMap<>(ByteString.unsignedLexicographicalComparator());
    }

    /** Replaces the position of a consumer. Call {@link #write} after the last one. */
    synchronized void move(String process, @Nullable Position from, @Nullable Position to) {
        ConsumerGroup group =
                groups.computeIfAbsent(requireNonNullElse(from, to).getPrefix(), ConsumerGroup::new);
        if (from != null) {
            group.count(process, from, -1);
        }
        if (to != null) {
            group.count(process, to, 1);
        }
        schedule(group);
    }

    @GuardedBy("this")
    private void schedule(ConsumerGroup group) {
        if (Objects.equals(group.desired(), group.written)) {
            if (group.written == null) {
                groups.remove(group.prefix, group);
                unschedule(group);
            }
        } else if (group.isUrgent()) {
            urgent.add(group);
        } else {
            changed.add(group);
        }
    }

    @GuardedBy("this")
    private void unschedule(ConsumerGroup group) {
        changed.remove(group);
        due.remove(group);
        urgent.remove(group);
    }

    /** Returns whether the writer has neither consumers nor a lease, so that it can be dropped. */
    synchronized boolean isIdle() {
        return groups.isEmpty() && lease == NO_LEASE && !isWriting;
    }

    /** Returns the prefixes whose keys a quota or a read-only copy has rejected since the last call. */
    synchronized Map<ByteString, Status> takeRejections() {
        Map<ByteString, Status> taken = newPrefixMap();
        taken.putAll(rejections);
        rejections.clear();
        return taken;
    }

    /** Call it every second. */
    synchronized void tick() {
        isPaused = false;
        if (++ticks % TICKS_PER_CHECK == 0 && !isWriting) {
            Set<Bytes> present = new HashSet<>(kv.member().applied().leases().unsortedKeysOf(lease));
            for (ConsumerGroup group : List.copyOf(groups.values())) {
                if (!present.contains(Bytes.fromByteString(keyOf(group)))) {
                    onDeleted(group);
                }
            }
        }
        urgent.addAll(due);
        due.clear();
        due.addAll(changed);
        changed.clear();
        write();
        long renewed = lease;
        if (renewed != NO_LEASE && ticks % TICKS_PER_RENEWAL == 0) {
            detach(leases.renew(renewed, principal.tenant())
                    .thenAccept(response -> {
                        if (response.getTTL() <= 0) {
                            onLeaseLost(renewed);
                        }
                    })
                    .toCompletableFuture());
        }
    }

    private synchronized void onLeaseLost(long lost) {
        if (lease == lost) {
            lease = NO_LEASE;
            List.copyOf(groups.values()).forEach(this::onDeleted);
            write();
        }
    }

    synchronized void write() {
        if (isWriting || isPaused) {
            return;
        }
        if (groups.isEmpty()) {
            revokeLease();
        } else if (lease == NO_LEASE) {
            LeaseGrantRequest request =
                    LeaseGrantRequest.newBuilder().setTTL(TTL_SECONDS).build();
            send(() -> leases.grant(principal, request), granted -> onGranted(granted.getID()), this::onGrantFailed);
        } else if (!urgent.isEmpty()) {
            writeUrgent();
        }
    }

    private synchronized void onGranted(long granted) {
        lease = granted;
    }

    private synchronized void onGrantFailed(Throwable failure) {
        rejectionOf(failure).ifPresent(status -> groups.keySet().forEach(prefix -> rejections.put(prefix, status)));
    }

    /** Returns the status of a failure that a retry cannot fix. */
    private static Optional<Status> rejectionOf(Throwable failure) {
        return CompletionCause.of(failure) instanceof StatusRuntimeException rejected
                        && !String.valueOf(rejected.getStatus().getDescription())
                                .startsWith(ErrorExplanation.RATE_EXCEEDED)
                ? Optional.of(rejected.getStatus())
                : Optional.empty();
    }

    /** If this fails, the lease expires. */
    @GuardedBy("this")
    private void revokeLease() {
        if (lease != NO_LEASE) {
            LeaseRevokeRequest request =
                    LeaseRevokeRequest.newBuilder().setID(lease).build();
            lease = NO_LEASE;
            send(() -> leases.revoke(principal, request), revoked -> {}, failure -> {});
        }
    }

    @GuardedBy("this")
    private void writeUrgent() {
        List<ConsumerGroup> batch = new ArrayList<>();
        List<ConsumerGroup> deleted = new ArrayList<>();
        List<ConsumerGroup> created = new ArrayList<>();
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        while (batch.size() < (isIsolatingRejection ? 1 : maxOperations) && !urgent.isEmpty()) {
            ConsumerGroup group = urgent.iterator().next();
            unschedule(group);
            batch.add(group);
            ConsumerAck desired = group.desired();
            if (desired == null) {
                // Until the deletion is confirmed, the key may exist.
                deleted.add(group);
                txn.addSuccessBuilder().getRequestDeleteRangeBuilder().setKey(keyOf(group));
            } else {
                if (group.written == null) {
                    created.add(group);
                }
                group.written = desired;
                txn.addSuccessBuilder()
                        .getRequestPutBuilder()
                        .setKey(keyOf(group))
                        .setValue(ByteString.copyFromUtf8(desired.encode()))
                        .setLease(lease);
            }
        }
        isIsolatingRejection &= !urgent.isEmpty();
        send(() -> kv.txn(principal, txn.build()), done -> deleted.forEach(this::onDeleted), failure -> {
            if (CompletionCause.of(failure) instanceof StatusRuntimeException) {
                // The gate has rejected the transaction, so there is nothing to delete when the consumers leave.
                created.forEach(this::onDeleted);
            }
            onFailed(batch, failure);
        });
    }

    private synchronized void onFailed(List<ConsumerGroup> batch, Throwable failure) {
        Optional<Status> rejection = rejectionOf(failure);
        if (rejection.isPresent() && batch.size() == 1) {
            isIsolatingRejection = false;
            rejections.put(batch.get(0).prefix, rejection.get());
            onDeleted(batch.get(0));
        } else if (KvOperations.errorOf(failure).equals(Optional.of(EtcdError.PERMISSION_DENIED))) {
            // A put needs the permission for all keys of its lease, and the user has lost one. Those keys expire.
            onLeaseLost(lease);
        } else {
            isIsolatingRejection |= rejection.isPresent();
            for (ConsumerGroup group : batch) {
                if (groups.get(group.prefix) == group) {
                    urgent.add(group);
                }
            }
        }
    }

    private synchronized void onDeleted(ConsumerGroup group) {
        group.written = null;
        schedule(group);
    }

    /**
     * The key contains the lease ID, so a restarted member can't acknowledge for consumers that haven't reconnected.
     */
    @GuardedBy("this")
    private ByteString keyOf(ConsumerGroup group) {
        return group.prefix.concat(ByteString.copyFromUtf8("member-" + Long.toHexString(lease)));
    }

    @GuardedBy("this")
    private <T> void send(Supplier<CompletionStage<T>> request, Consumer<T> onSuccess, Consumer<Throwable> onFailure) {
        isWriting = true;
        // The operations may also throw. They complete on Raft's threads, and a callback may visit all groups.
        Executor executor = kv.member().reads().executorOf(principal.tenant());
        whenDone(
                CompletableFuture.completedFuture(request).thenCompose(Supplier::get),
                (response, failure) -> {
                    synchronized (this) {
                        isWriting = false;
                        isPaused = failure != null;
                        if (failure != null) {
                            onFailure.accept(failure);
                        } else {
                            onSuccess.accept(response);
                        }
                        write();
                    }
                },
                executor);
    }

    /**
     * The clients of a tenant that follow one service through this member, and their shared acknowledgement key. Not
     * thread-safe.
     */
    private static final class ConsumerGroup {

        final ByteString prefix;

        /** How many consumers have each revision and name. A consumer that has not named itself has an empty name. */
        private final TreeMap<ConsumerAck.Consumer, Integer> positions =
                new TreeMap<>(ConsumerAck.Consumer.SLOWEST_FIRST);

        /** The keys of {@link #positions} that have a name. */
        private final Set<ConsumerAck.Consumer> named = new TreeSet<>(ConsumerAck.Consumer.SLOWEST_FIRST);

        private int consumers;

        private int preserving;

        /** The value of the key, including the effect of a write in progress; null if there is no key. */
        @Nullable
        ConsumerAck written;

        ConsumerGroup(ByteString prefix) {
            this.prefix = prefix;
        }

        /** Adds a consumer, or with -1 removes it. */
        void count(String process, Position position, int change) {
            ConsumerAck.Consumer consumer = new ConsumerAck.Consumer(process, position.getRevision());
            if (positions.merge(consumer, change, (count, more) -> count + more == 0 ? null : count + more) == null) {
                named.remove(consumer);
            } else if (!consumer.name().isEmpty()) {
                named.add(consumer);
            }
            consumers += change;
            preserving += position.getPreserving() ? change : 0;
        }

        /** Returns the value that the key should have; null if the key should not exist. */
        @Nullable
        ConsumerAck desired() {
            List<ConsumerAck.Consumer> slowest =
                    named.stream().limit(ConsumerAck.MAX_NAMED).toList();
            return consumers == 0
                    ? null
                    : new ConsumerAck(positions.firstKey().revision(), consumers, preserving, slowest);
        }

        /** Whether an instance may depend on the next write. The counts and the names may be two ticks late. */
        boolean isUrgent() {
            ConsumerAck desired = desired();
            return desired == null || written == null || desired.revision() > written.revision();
        }
    }
}
