package dev.pharos.server.api.followers;

import static java.util.Objects.requireNonNullElse;

import com.google.protobuf.ByteString;
import dev.pharos.kvstore.auth.AuthState;
import dev.pharos.kvstore.auth.Caller;
import dev.pharos.kvstore.operations.KvOperations;
import dev.pharos.kvstore.operations.LeaseOperations;
import dev.pharos.wire.internal.ConsumerAck;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrantRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseRevokeRequest;
import dev.pharos.wire.proto.etcdserverpb.RequestOp;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import dev.pharos.wire.proto.pharospb.Position;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the keys of this member's groups of followers up to date, with one transaction at a time. They are attached to a
 * lease of the member, which exists while there are followers. So they outlast a member that dies by as long as its
 * followers have to find another one.
 *
 * <p>Thread-safe: guarded by this object's monitor, which also guards the groups.
 */
final class AckWriter {

    private static final long TTL_SECONDS = 10;

    private static final int TICKS_PER_RENEWAL = 2;

    private static final long NO_LEASE = 0;

    private final KvOperations kv;

    private final LeaseOperations leases;

    private final int maxOperations;

    private final Map<ByteString, FollowerGroup> groups = new HashMap<>();

    /** Groups to write as soon as possible. */
    private final Set<FollowerGroup> urgent = new LinkedHashSet<>();

    /** Groups to write at the next tick. */
    private final Set<FollowerGroup> changed = new LinkedHashSet<>();

    private long lease = NO_LEASE;

    private boolean isWriting;

    /** The last request has failed, and is repeated at the next tick. */
    private boolean isPaused;

    private int ticks;

    /** @param kv may write all keys; the followers' permissions are checked when they report */
    AckWriter(KvOperations kv, LeaseOperations leases, int maxOperations) {
        this.kv = kv;
        this.leases = leases;
        this.maxOperations = maxOperations;
    }

    /** Replaces the position of a follower. Call {@link #write} after the last one. */
    synchronized void move(@Nullable Position from, @Nullable Position to) {
        FollowerGroup group =
                groups.computeIfAbsent(requireNonNullElse(from, to).getPrefix(), FollowerGroup::new);
        if (from != null) {
            group.count(from.getRevision(), from.getHolding(), -1);
        }
        if (to != null) {
            group.count(to.getRevision(), to.getHolding(), 1);
        }
        schedule(group);
    }

    private void schedule(FollowerGroup group) {
        if (!Objects.equals(group.wanted(), group.written)) {
            (group.isUrgent() ? urgent : changed).add(group);
        } else if (group.written == null) {
            groups.remove(group.prefix, group);
            urgent.remove(group);
            changed.remove(group);
        }
    }

    /** Call it every second. */
    synchronized void tick() {
        isPaused = false;
        urgent.addAll(changed);
        changed.clear();
        write();
        long renewed = lease;
        if (renewed != NO_LEASE && ++ticks % TICKS_PER_RENEWAL == 0) {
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
            for (FollowerGroup group : List.copyOf(groups.values())) {
                group.written = null;
                schedule(group);
            }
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
            send(() -> leases.grant(request), granted -> lease = granted.getID(), () -> {});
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
            send(() -> leases.revoke(Caller.named(AuthState.ROOT), request), revoked -> {}, () -> {});
        }
    }

    private void writeUrgent() {
        List<FollowerGroup> batch = urgent.stream().limit(maxOperations).toList();
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (FollowerGroup group : batch) {
            urgent.remove(group);
            changed.remove(group);
            ConsumerAck wanted = group.wanted();
            txn.addSuccess(operation(group.prefix, wanted));
            // Until the deletion is confirmed, the key may exist.
            group.written = wanted == null ? group.written : wanted;
        }
        List<FollowerGroup> deleted =
                batch.stream().filter(group -> group.wanted() == null).toList();
        send(
                () -> kv.txn(txn.build()),
                done -> deleted.forEach(this::onDeleted),
                () -> batch.stream()
                        .filter(group -> groups.get(group.prefix) == group)
                        .forEach(urgent::add));
    }

    private void onDeleted(FollowerGroup group) {
        group.written = null;
        schedule(group);
    }

    /** The name has the lease, so that a restarted member doesn't speak for followers that haven't come back yet. */
    private RequestOp operation(ByteString prefix, @Nullable ConsumerAck value) {
        ByteString key = prefix.concat(ByteString.copyFromUtf8("member-" + Long.toHexString(lease)));
        RequestOp.Builder operation = RequestOp.newBuilder();
        if (value == null) {
            operation.getRequestDeleteRangeBuilder().setKey(key);
        } else {
            operation
                    .getRequestPutBuilder()
                    .setKey(key)
                    .setValue(ByteString.copyFromUtf8(value.encode()))
                    .setLease(lease);
        }
        return operation.build();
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
