package dev.pharos.agent.compat.eureka;

import static dev.pharos.wire.internal.DetachedFutures.detach;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.pharos.agent.compat.HttpStatusException;
import dev.pharos.agent.compat.User;
import dev.pharos.agent.compat.eureka.EurekaInstance.EurekaStatus;
import dev.pharos.client.kv.AsyncKv;
import dev.pharos.client.kv.Compare;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Operation;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.lease.AsyncLeases;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.KeyValue;
import dev.pharos.formats.registry.DiscoveryJsonCodec;
import dev.pharos.formats.registry.DiscoveryKeys;
import dev.pharos.formats.registry.DiscoveryKeys.KeyType;
import dev.pharos.formats.registry.InstanceOverride;
import dev.pharos.formats.registry.InstanceStatus;
import dev.pharos.formats.registry.MalformedValueException;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.recipes.cache.PrefixSnapshot;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.CompletionCause;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Changes one instance in the cluster, with the permissions of a caller. The methods complete with false only if the
 * cluster has confirmed that the instance does not exist, because that makes a client register again.
 */
final class InstanceWriter {
    /** Clients wait for 8 seconds, and then need time for another agent. */
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private static final int MAX_ATTEMPTS = 5;
    private static final CompletableFuture<Boolean> UNKNOWN = completedFuture(false);
    private static final CompletableFuture<Boolean> DONE = completedFuture(true);

    /** Spares each heartbeat the decoding of its instance. An entry ends when the view drops its pair. */
    private static final Cache<KeyValue, Long> LAST_DIRTY =
            Caffeine.newBuilder().weakKeys().executor(Runnable::run).build();

    private final User user;
    private final AsyncKv kv;
    private final AsyncLeases leases;
    private final String service;
    private final String id;
    private final Bytes key;
    private final Bytes overrideKey;

    /** An instance that was registered through this API. */
    private record Stored(KeyValue pair, EurekaInstance instance, Instant registeredAt) {}

    InstanceWriter(User user, DiscoveryKeys keys, String service, String id) {
        this.user = user;
        this.kv = user.client().kv().async().withTimeout(TIMEOUT);
        this.leases = user.client().leases().async().withTimeout(TIMEOUT);
        this.service = service;
        this.id = id;
        this.key = Bytes.fromUtf8(keys.key(service, KeyType.INSTANCE, id));
        this.overrideKey = Bytes.fromUtf8(keys.key(service, KeyType.OVERRIDE, id));
    }

    private Optional<Stored> decode(Optional<KeyValue> found) {
        try {
            return found.filter(pair -> pair.lease() != 0).flatMap(pair -> {
                ServiceInstance instance = DiscoveryJsonCodec.decodeInstance(service, id, pair.value());
                return EurekaInstance.asRegistered(instance).map(own -> new Stored(pair, own, instance.registeredAt()));
            });
        } catch (MalformedValueException foreign) {
            return Optional.empty();
        }
    }

    private CompletableFuture<Optional<KeyValue>> read() {
        user.requireWrite(KeyRange.single(key));
        return kv.get(key);
    }

    /** Retries a change after a write conflict, which the change reports with an empty result. */
    private CompletableFuture<Boolean> retrying(int attempts, Supplier<CompletableFuture<Optional<Boolean>>> change) {
        if (attempts == 0) {
            throw new HttpStatusException(
                    503, "too many concurrent updates of " + service + "/" + id + "; retry later");
        }
        return change.get()
                .thenCompose(result ->
                        result.map(CompletableFuture::completedFuture).orElseGet(() -> retrying(attempts - 1, change)));
    }

    /** Changes an instance that was registered through this API, with retries. Completes with false for any other. */
    private CompletableFuture<Boolean> changeStored(Function<Stored, CompletableFuture<Optional<Boolean>>> change) {
        CompletableFuture<Optional<Boolean>> unknown = completedFuture(Optional.of(false));
        return retrying(
                MAX_ATTEMPTS,
                () -> read().thenCompose(pair -> decode(pair).map(change).orElse(unknown)));
    }

    private CompletableFuture<Optional<Boolean>> write(Optional<KeyValue> before, ServiceInstance next, long lease) {
        Bytes value = DiscoveryJsonCodec.encode(DiscoveryJsonCodec.requireReadable(next));
        return commitIfUnchanged(key, before, Put.of(key, value).withLease(lease));
    }

    /** The result is empty if the key has changed since it was read. */
    private CompletableFuture<Optional<Boolean>> commitIfUnchanged(
            Bytes which, Optional<KeyValue> before, Operation change) {
        Compare unchanged = before.map(Compare::unchanged).orElseGet(() -> Compare.absent(which));
        return kv.commit(Txn.when(unchanged).then(change))
                .thenApply(result -> Optional.of(true).filter(done -> result.succeeded()));
    }

    private static ServiceInstance stamped(EurekaInstance instance, Instant registeredAt) {
        return instance.with("lastUpdatedTimestamp", Long.toString(System.currentTimeMillis()))
                .toRegistry(registeredAt);
    }

    CompletableFuture<Boolean> register(EurekaInstance given) {
        return retrying(
                MAX_ATTEMPTS,
                () -> read().thenCompose(pair -> {
                    Optional<Stored> before = decode(pair);
                    if (pair.isPresent() && before.isEmpty()) {
                        throw new HttpStatusException(
                                409,
                                service + "/" + id
                                        + " is already registered, but not through the Eureka API; use another"
                                        + " instanceId");
                    }
                    EurekaInstance next = given.registeredOver(before.map(Stored::instance));
                    ServiceInstance instance =
                            stamped(next, before.map(Stored::registeredAt).orElseGet(Instant::now));
                    long oldLease = before.map(stored -> stored.pair().lease()).orElse(0L);
                    boolean mayKeepLease = before.filter(
                                    stored -> stored.instance().leaseTime().equals(next.leaseTime()))
                            .isPresent();
                    return (mayKeepLease ? renew(oldLease) : UNKNOWN)
                            .thenCompose(isKept -> isKept
                                    ? write(pair, instance, oldLease)
                                    : leases.grant(next.leaseTime())
                                            .thenCompose(lease -> write(pair, instance, lease)
                                                    .whenComplete((written, failure) -> dropUnused(
                                                            written != null && written.isPresent()
                                                                    ? oldLease
                                                                    : failure == null ? lease : 0))));
                }));
    }

    /** Revokes a lease that has no keys. If the revocation fails, the lease expires. */
    private void dropUnused(long lease) {
        if (lease != 0) {
            detach(leases.find(lease)
                    .thenCompose(
                            found -> found.filter(info -> info.keys().isEmpty()).isPresent()
                                    ? leases.revoke(lease)
                                    : completedFuture(null)));
        }
    }

    /** The lease of another application counts as unknown, so that the instance registers again with its own. */
    private CompletableFuture<Boolean> renew(long lease) {
        return leases.renew(lease)
                .thenApply(ttl -> true)
                .exceptionallyCompose(failure -> CompletionCause.of(failure) instanceof CallFailedException call
                                && (call.is(EtcdError.LEASE_NOT_FOUND) || call.is(EtcdError.PERMISSION_DENIED))
                        ? UNKNOWN
                        : CompletableFuture.failedFuture(failure));
    }

    /**
     * Renews the lease, usually without a read or a write. The view may be stale, so only a read returns false.
     *
     * @param lastDirty when the client last changed the instance; if the registry lacks that change, the result is
     * false
     */
    CompletableFuture<Boolean> heartbeat(PrefixSnapshot view, long lastDirty) {
        user.requireWrite(KeyRange.single(key));
        return renewIfCurrent(view.get(key), lastDirty)
                .thenCompose(
                        isRenewed -> isRenewed ? DONE : read().thenCompose(pair -> renewIfCurrent(pair, lastDirty)));
    }

    private CompletableFuture<Boolean> renewIfCurrent(Optional<KeyValue> found, long lastDirty) {
        return found.filter(pair -> LAST_DIRTY.get(pair, this::lastDirtyOf) >= lastDirty)
                .map(pair -> renew(pair.lease()))
                .orElse(UNKNOWN);
    }

    /** Returns -1 for an instance that must register again. */
    private long lastDirtyOf(KeyValue pair) {
        return decode(Optional.of(pair))
                .map(Stored::instance)
                .filter(instance -> instance.status() != EurekaStatus.UNKNOWN)
                .map(EurekaInstance::lastDirty)
                .orElse(-1L);
    }

    /** Changes an instance that was registered through this API. */
    CompletableFuture<Boolean> update(UnaryOperator<EurekaInstance> change) {
        return changeStored(stored -> {
            ServiceInstance next = stamped(change.apply(stored.instance()), stored.registeredAt());
            return commitIfUnchanged(
                    key,
                    Optional.of(stored.pair()),
                    Put.of(key, DiscoveryJsonCodec.encode(DiscoveryJsonCodec.requireReadable(next)))
                            .keepLease());
        });
    }

    /** Sets the operator's status of any instance, or removes it. The weight of an override stays. */
    CompletableFuture<Boolean> override(Optional<InstanceStatus> status) {
        user.requireWrite(KeyRange.single(overrideKey));
        return retrying(
                MAX_ATTEMPTS,
                () -> kv.get(overrideKey).thenCompose(before -> {
                    Optional<Integer> weight = before.flatMap(pair ->
                            DiscoveryJsonCodec.decodeOverride(pair.value()).weight());
                    Operation change = status.isEmpty() && weight.isEmpty()
                            ? Delete.key(overrideKey)
                            : Put.of(
                                    overrideKey,
                                    DiscoveryJsonCodec.encode(
                                            new InstanceOverride(status, weight, "set through Eureka's API")));
                    return commitIfUnchanged(overrideKey, before, change);
                }));
    }

    boolean mayClearOverride(PrefixSnapshot view) {
        return view.get(overrideKey).isPresent() && user.permissions().mayWrite(KeyRange.single(overrideKey));
    }

    /** Drains the instance first, or consumers would mistake many cancellations for a mass loss. */
    CompletableFuture<Boolean> cancel() {
        return changeStored(stored -> {
            ServiceInstance draining =
                    stored.instance().toRegistry(stored.registeredAt()).withStatus(InstanceStatus.DRAINING);
            long lease = stored.pair().lease();
            Put drain = Put.of(key, DiscoveryJsonCodec.encode(draining)).keepLease();
            return kv.commit(Txn.when(Compare.unchanged(stored.pair())).then(drain))
                    .thenApply(put ->
                            Compare.modRevision(key, Compare.Operator.EQUAL, put.succeeded() ? put.revision() : -1))
                    .thenCompose(isDraining -> kv.commit(Txn.when(isDraining).then(Delete.key(key))))
                    .thenApply(deleted -> {
                        dropUnused(lease);
                        return Optional.of(true).filter(done -> deleted.succeeded());
                    });
        });
    }
}
