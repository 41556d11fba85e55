package dev.pharos.server.api.followers;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import com.google.protobuf.ByteString;
import dev.pharos.kvstore.auth.AuthState;
import dev.pharos.kvstore.auth.Caller;
import dev.pharos.kvstore.operations.KvOperations;
import dev.pharos.kvstore.operations.LeaseOperations;
import dev.pharos.wire.internal.ConsumerAck;
import dev.pharos.wire.internal.budget.Tenant;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrantRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseRevokeRequest;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import dev.pharos.wire.proto.pharospb.Position;
import dev.pharos.wire.value.Bytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the keys of this member's groups of followers up to date, with one transaction at a time. They are attached to
 * a lease of the member, which exists while there are followers. So they outlast a member that dies by as long as its
 * followers have to find another one.
 *
 * <p>Thread-safe: guarded by this object's monitor, which also guards the groups.
 */
final class FollowerAckWriter {

    private static final long TTL_SECONDS = 10;

    private static final int TICKS_PER_RENEWAL = 2;

    /** How often keys are looked for that somebody has deleted. */
    private static final int TICKS_PER_CHECK = 5;

    private static final long NO_LEASE = 0;

    private final KvOperations kv;

    private final LeaseOperations leases;

    private final int maxOperations;

    private final Map<ByteString, FollowerGroup> groups = new HashMap<>();

    /** Groups to write as soon as possible. The tenants take turns, and none has an empty set. */
    private final Map<Tenant, Set<FollowerGroup>> urgent = new LinkedHashMap<>();

    /** Groups to write at the next tick. */
    private final Set<FollowerGroup> changed = new LinkedHashSet<>();

    private long lease = NO_LEASE;

    private boolean isWriting;

    /** The last request has failed, and is repeated at the next tick. */
    private boolean isPaused;

    private int ticks;

    /** @param kv may write all keys; the followers' permissions are checked when they report */
    FollowerAckWriter(KvOperations kv, LeaseOperations leases, int maxOperations) {
        this.kv = kv;
        this.leases = leases;
        this.maxOperations = maxOperations;
    }

    /** Replaces the position of a follower. Call {@link #write} after the last one. */
    synchronized void move(Tenant tenant, @Nullable Position from, @Nullable Position to) {
        FollowerGroup group = groups.computeIfAbsent(
                requireNonNullElse(from, to).getPrefix(), prefix -> new FollowerGroup(prefix, tenant));
        if (from != null) {
            group.count(from.getRevision(), from.getHolding(), -1);
        }
        if (to != null) {
            group.count(to.getRevision(), to.getHolding(), 1);
        }
        schedule(group);
    }

    private void schedule(FollowerGroup group) {
        if (Objects.equals(group.wanted(), group.written)) {
            if (group.written == null) {
                groups.remove(group.prefix, group);
                unschedule(group);
            }
        } else if (group.isUrgent()) {
            hurry(group);
        } else {
            changed.add(group);
        }
    }

    private void hurry(FollowerGroup group) {
        urgent.computeIfAbsent(group.tenant, first -> new LinkedHashSet<>()).add(group);
    }

    private void unschedule(FollowerGroup group) {
        changed.remove(group);
        urgent.computeIfPresent(group.tenant, (same, its) -> its.remove(group) && its.isEmpty() ? null : its);
    }

    private FollowerGroup takeUrgent() {
        Tenant tenant = urgent.keySet().iterator().next();
        Set<FollowerGroup> its = requireNonNull(urgent.remove(tenant));
        urgent.put(tenant, its);
        FollowerGroup group = its.iterator().next();
        unschedule(group);
        return group;
    }

    /** Call it every second. */
    synchronized void tick() {
        isPaused = false;
        if (++ticks % TICKS_PER_CHECK == 0 && !isWriting) {
            Set<Bytes> present = Set.copyOf(kv.member().applied().leases().unsortedKeysOf(lease));
            rewrite(group -> !present.contains(Bytes.fromByteString(keyOf(group))));
        }
        changed.forEach(this::hurry);
        changed.clear();
        write();
        long renewed = lease;
        if (renewed != NO_LEASE && ticks % TICKS_PER_RENEWAL == 0) {
            leases.renew(renewed).thenAccept(response -> {
                if (response.getTTL() <= 0) {
                    onLeaseLost(renewed);
                }
            });
        }
    }

    private synchronized void onLeaseLost(long lost) {
        if (lease == lost) {
            lease = NO_LEASE;
            rewrite(group -> true);
            write();
        }
    }

    private void rewrite(Predicate<FollowerGroup> hasNoKey) {
        groups.values().stream().filter(hasNoKey).toList().forEach(this::onDeleted);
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
            send(
                    () -> leases.grant(Caller.ANONYMOUS, Tenant.SERVER, request),
                    granted -> lease = granted.getID(),
                    () -> {});
        } else if (!urgent.isEmpty()) {
            writeUrgent();
        }
    }

    /** If this fails, the lease expires. */
    private void revokeLease() {
        if (lease != NO_LEASE) {
            LeaseRevokeRequest request =
                    LeaseRevokeRequest.newBuilder().setID(lease).build();
            lease = NO_LEASE;
            send(() -> leases.revoke(Caller.named(AuthState.ROOT), Tenant.SERVER, request), revoked -> {}, () -> {});
        }
    }

    private void writeUrgent() {
        List<FollowerGroup> batch = new ArrayList<>();
        List<FollowerGroup> deleted = new ArrayList<>();
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        while (batch.size() < maxOperations && !urgent.isEmpty()) {
            FollowerGroup group = takeUrgent();
            batch.add(group);
            ConsumerAck wanted = group.wanted();
            if (wanted == null) {
                // Until the deletion is confirmed, the key may exist.
                deleted.add(group);
                txn.addSuccessBuilder().getRequestDeleteRangeBuilder().setKey(keyOf(group));
            } else {
                group.written = wanted;
                txn.addSuccessBuilder()
                        .getRequestPutBuilder()
                        .setKey(keyOf(group))
                        .setValue(ByteString.copyFromUtf8(wanted.encode()))
                        .setLease(lease);
            }
        }
        send(
                () -> kv.txn(txn.build()),
                done -> deleted.forEach(this::onDeleted),
                () -> batch.stream()
                        .filter(group -> groups.get(group.prefix) == group)
                        .forEach(this::hurry));
    }

    private void onDeleted(FollowerGroup group) {
        group.written = null;
        schedule(group);
    }

    /** The name has the lease, so that a restarted member doesn't speak for followers that haven't come back yet. */
    private ByteString keyOf(FollowerGroup group) {
        return group.prefix.concat(ByteString.copyFromUtf8("member-" + Long.toHexString(lease)));
    }

    private <T> void send(Supplier<CompletionStage<T>> request, Consumer<T> onSuccess, Runnable onFailure) {
        isWriting = true;
        // The operations may also throw.
        Future<?> unused = CompletableFuture.completedFuture(request)
                .thenCompose(Supplier::get)
                .whenComplete((response, failure) -> {
                    synchronized (this) {
                        isWriting = false;
                        isPaused = failure != null;
                        if (isPaused) {
                            onFailure.run();
                        } else {
                            onSuccess.accept(response);
                        }
                        write();
                    }
                });
    }
}
