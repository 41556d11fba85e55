package dev.pharos.kvstore.quota;

import dev.pharos.formats.internal.Quota;
import dev.pharos.formats.internal.Quota.Limit;
import dev.pharos.formats.internal.Quota.Subject;
import dev.pharos.kvstore.apply.AppliedResult;
import dev.pharos.kvstore.apply.ReplicatedState;
import dev.pharos.kvstore.model.ChangeBatch;
import dev.pharos.kvstore.model.ChangeBatch.ChangeBatchListener;
import dev.pharos.kvstore.model.EncodedKeyValue;
import dev.pharos.kvstore.model.Event;
import dev.pharos.kvstore.model.PrefixMap;
import dev.pharos.kvstore.model.RangeQuery;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.kvstore.mvcc.RangeScan;
import dev.pharos.kvstore.mvcc.ReadView;
import dev.pharos.kvstore.proposal.Proposer.RequestIdGenerator;
import dev.pharos.kvstore.quota.QuotaAccount.Demand;
import dev.pharos.runtime.process.LogThrottle;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.Tenant;
import dev.pharos.wire.proto.etcdserverpb.InternalRaftRequest;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Enforces the quotas that are stored below {@link Quota#KEYS}, before requests are proposed. Thread-safe.
 *
 * <p>The limits hold for the cluster, without messages between members: each one reads bytes, keys and leases from its
 * store, and charges the rates also for the writes of other members, when it applies them. So requests that reach
 * several members at the same moment can together exceed a limit.
 */
public final class TenantQuotas implements ChangeBatchListener {
    private static final System.Logger LOG = System.getLogger(TenantQuotas.class.getName());
    private static final KeyRange QUOTA_KEYS = KeyRange.prefix(Quota.KEYS);

    /** After counting the leases of prefixes, the next count waits this many times as long as the count took. */
    private static final int PAUSE_FACTOR = 100;

    private final Supplier<ReplicatedState> state;
    private final LongSupplier nanoClock;
    private final LogThrottle logThrottle = new LogThrottle();
    private volatile Accounts accounts = new Accounts(Map.of(), new PrefixMap<>());

    /** Owned by the thread that calls {@link #recount}. */
    private long nextCountNanos;

    private volatile boolean isCountDue;

    /** Never changed after it is published. */
    private record Accounts(Map<Subject, QuotaAccount> all, PrefixMap<QuotaAccount> ofPrefixes) {}

    /** A quota, and how much of its bytes, keys, key memory and leases is used. */
    public record QuotaUsage(Quota quota, Map<Limit, Long> used) {}

    /** Reads the quotas. Register this object for the store's changes before more entries are applied. */
    public TenantQuotas(Supplier<ReplicatedState> state, LongSupplier nanoClock) {
        this.state = state;
        this.nanoClock = nanoClock;
        this.nextCountNanos = nanoClock.getAsLong();
        reload();
    }

    @Override
    public void published(ChangeBatch batch) {
        for (Event event : batch.events()) {
            if (event.key().startsWith(Quota.KEYS)) {
                reload();
                return;
            }
        }
    }

    @Override
    public void restored(long revision) {
        reload();
    }

    private synchronized void reload() {
        Accounts loaded = new Accounts(new LinkedHashMap<>(), new PrefixMap<>());
        RangeScan scan =
                state.get().store().view().scan(RangeQuery.of(QUOTA_KEYS).withLimit(Quota.MAX_COUNT));
        while (!scan.isEnded()) {
            for (Bytes encoded : scan.next(Quota.MAX_COUNT, 1 << 20)) {
                EncodedKeyValue pair = EncodedKeyValue.decode(encoded);
                Quota.decode(pair.key(), pair.value()).ifPresent(quota -> add(quota, loaded));
            }
        }
        accounts = loaded;
        isCountDue = true;
    }

    private void add(Quota quota, Accounts loaded) {
        QuotaAccount before = accounts.all().get(quota.subject());
        QuotaAccount account = before != null ? before : new QuotaAccount(quota);
        account.update(quota, nanoClock.getAsLong());
        loaded.all().put(quota.subject(), account);
        if (account.isOfPrefix()) {
            loaded.ofPrefixes().put(quota.subject().name(), account);
        }
    }

    /**
     * Proposes a command, unless it exceeds a quota.
     *
     * @throws RuntimeException with the status for the client, if the command is rejected
     */
    public <T> CompletionStage<T> admit(
            Tenant tenant, RequestedChanges changes, Supplier<CompletionStage<T>> proposal) {
        boolean isUser = tenant.kind() == Tenant.Kind.USER;
        if ((accounts.all().isEmpty() && !isUser) || !changes.isLimited()) {
            return proposal.get();
        }
        ReplicatedState now = state.get();
        if (changesQuotas(changes, now.store().view())) {
            if (isUser && !now.auth().state().permissionsOf(tenant.name()).isRoot()) {
                throw new RequestRejectedException(
                        EtcdError.PERMISSION_DENIED,
                        "the role root is required to change keys with the prefix " + Quota.KEYS);
            }
            // A quota must never prevent an operator from removing that quota.
            return proposal.get();
        }
        Map<QuotaAccount, Demand> demands = demands(tenant, changes, now.store().view());
        if (demands.isEmpty()) {
            return proposal.get();
        }
        if (isCleanup(changes, demands.keySet(), now) && chargeCleanup(demands)) {
            return proposal.get();
        }
        reserve(demands, now);
        try {
            return proposal.get().whenComplete((response, failure) -> release(demands));
        } catch (RuntimeException rejected) {
            release(demands);
            throw rejected;
        }
    }

    private static boolean changesQuotas(RequestedChanges changes, ReadView view) {
        for (PutRequest put : changes.puts()) {
            if (Bytes.fromByteString(put.getKey()).startsWith(Quota.KEYS)) {
                return true;
            }
        }
        for (KeyRange deletion : changes.deletions()) {
            if (deletion.intersects(QUOTA_KEYS) && view.count(QUOTA_KEYS) > 0) {
                return true;
            }
        }
        return false;
    }

    /**
     * A lock that can't be released would stop other tenants, so revocations and short deletions are allowed beyond the
     * limits. A tenant that may not write at all can only remove what would otherwise expire with its lease.
     */
    private static boolean isCleanup(RequestedChanges changes, Set<QuotaAccount> payers, ReplicatedState now) {
        if (changes.revokedLease() != 0) {
            return changes.excessBytes() == 0 && now.leases().exists(changes.revokedLease());
        }
        ReadView view = now.store().view();
        boolean isStopped = payers.stream().anyMatch(payer -> payer.quota().limit(Limit.WRITES_PER_SECOND) == 0);
        return changes.puts().isEmpty()
                && changes.excessBytes() == 0
                && changes.deletions().stream().anyMatch(range -> view.count(range) > 0)
                && !(isStopped && changes.deletions().stream().anyMatch(range -> mayBePermanent(range, now)));
    }

    private static boolean mayBePermanent(KeyRange keys, ReplicatedState now) {
        return !keys.isSingle()
                || (now.leases().leaseOf(keys.key()) == 0 && now.store().view().count(keys) > 0);
    }

    private Map<QuotaAccount, Demand> demands(Tenant tenant, RequestedChanges changes, ReadView view) {
        Accounts current = accounts;
        if (current.all().isEmpty()) {
            return Map.of();
        }
        Map<QuotaAccount, List<PutRequest>> puts = new HashMap<>();
        for (PutRequest put : changes.puts()) {
            current.ofPrefixes()
                    .forEachPrefixOf(
                            Bytes.fromByteString(put.getKey()),
                            account -> puts.computeIfAbsent(account, first -> new ArrayList<>())
                                    .add(put));
        }
        Map<QuotaAccount, Demand> demands = new HashMap<>();
        puts.forEach((account, own) -> demands.put(account, account.demandOf(own, false, 0, view)));
        QuotaAccount ofTenant = current.all().get(subjectOf(tenant));
        if (ofTenant != null) {
            demands.put(
                    ofTenant,
                    ofTenant.demandOf(changes.puts(), changes.grantsLease(), changes.v2Bytes(), view)
                            .writingAtLeast(changes.excessBytes()));
        }
        return demands;
    }

    private synchronized void reserve(Map<QuotaAccount, Demand> demands, ReplicatedState now) {
        long nowNanos = nanoClock.getAsLong();
        for (Map.Entry<QuotaAccount, Demand> demand : demands.entrySet()) {
            Optional<Limit> excess = demand.getKey().findExcess(demand.getValue(), now, nowNanos);
            if (excess.isPresent()) {
                Quota quota = demand.getKey().quota();
                if (logThrottle.eventsToLog() > 0) {
                    LOG.log(System.Logger.Level.WARNING, "rejecting writes: " + quota.describeExcess(excess.get()));
                }
                throw quota.exceeded(excess.get());
            }
        }
        demands.forEach((account, demand) -> {
            account.charge(demand, nowNanos);
            account.addPending(demand, 1);
        });
    }

    private synchronized boolean chargeCleanup(Map<QuotaAccount, Demand> demands) {
        if (!demands.keySet().stream().allMatch(account -> account.tryTakeCleanup(nanoClock.getAsLong()))) {
            return false;
        }
        charge(demands);
        return true;
    }

    private synchronized void release(Map<QuotaAccount, Demand> demands) {
        demands.forEach((account, demand) -> account.addPending(demand, -1));
    }

    /** Accounts for an applied command. Called on the apply thread. */
    public void onApplied(InternalRaftRequest command, AppliedResult result) {
        // etcd members propose commands even if the user lacks permission, and these must not be charged.
        if (accounts.all().isEmpty() || result.isRejected()) {
            return;
        }
        if (command.hasLeaseRevoke()) {
            onRevoked(command.getLeaseRevoke().getID());
        }
        long self = state.get().headerFactory().memberId();
        if (!RequestIdGenerator.isOf(self, command.getHeader().getID())) {
            RequestedChanges changes = RequestedChanges.of(command);
            Tenant user = new Tenant(Tenant.Kind.USER, command.getHeader().getUsername());
            if (changes.isLimited()) {
                charge(demands(user, changes, state.get().store().view()));
            }
        }
    }

    private synchronized void onRevoked(long lease) {
        accounts.all().values().forEach(account -> account.onRevoked(lease));
    }

    private synchronized void charge(Map<QuotaAccount, Demand> demands) {
        demands.forEach((account, demand) -> account.charge(demand, nanoClock.getAsLong()));
    }

    /** Counts the leases of the prefixes that limit them. Call it about once a second, from one thread. */
    public void recount() {
        long startNanos = nanoClock.getAsLong();
        if (startNanos - nextCountNanos < 0 && !isCountDue) {
            return;
        }
        isCountDue = false;
        for (QuotaAccount account : accounts.all().values()) {
            if (account.countsAttachedLeases()) {
                Set<Long> found = account.findLeases(state.get());
                synchronized (this) {
                    account.replaceLeases(found);
                }
            }
        }
        nextCountNanos = startNanos + PAUSE_FACTOR * (nanoClock.getAsLong() - startNanos);
    }

    private Subject subjectOf(Tenant tenant) {
        return Subject.of(
                tenant.kind() == Tenant.Kind.USER
                        ? new Tenant(
                                Tenant.Kind.USER, state.get().auth().state().ownerName(tenant.name()))
                        : tenant);
    }

    /** Returns whether a tenant has a quota of its own. */
    public boolean limits(Tenant tenant) {
        return accounts.all().containsKey(subjectOf(tenant));
    }

    /** Returns the quotas that limit the watches of a tenant, or those that start at a key. */
    public List<Quota> ofWatch(Tenant tenant, Bytes key) {
        Accounts current = accounts;
        if (current.all().isEmpty()) {
            return List.of();
        }
        List<Quota> quotas = new ArrayList<>();
        Optional.ofNullable(current.all().get(subjectOf(tenant))).ifPresent(account -> quotas.add(account.quota()));
        current.ofPrefixes().forEachPrefixOf(key, account -> quotas.add(account.quota()));
        quotas.removeIf(quota -> !quota.limits().containsKey(Limit.WATCHES));
        return quotas;
    }

    /** Returns all quotas, in the order of their keys. */
    public List<QuotaUsage> list() {
        // A client that changes a quota receives its response before the listeners run.
        reload();
        return accounts.all().values().stream().map(this::standingOf).toList();
    }

    private synchronized QuotaUsage standingOf(QuotaAccount account) {
        Map<Limit, Long> used = new HashMap<>();
        for (Limit limit : List.of(Limit.BYTES, Limit.KEYS, Limit.KEY_MEMORY, Limit.LEASES)) {
            if (account.quota().limits().containsKey(limit)) {
                used.put(limit, account.used(limit, state.get()));
            }
        }
        return new QuotaUsage(account.quota(), used);
    }
}
