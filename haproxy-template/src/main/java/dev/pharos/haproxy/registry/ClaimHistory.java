package dev.pharos.haproxy.registry;

import static dev.pharos.wire.internal.DetachedFutures.detach;

import dev.pharos.client.Client;
import dev.pharos.client.kv.Compare;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.model.KeyValue;
import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.formats.registry.DiscoveryKeys;
import dev.pharos.haproxy.registry.Claim.Kind;
import dev.pharos.recipes.cache.PrefixCache;
import dev.pharos.recipes.cache.PrefixSnapshot;
import dev.pharos.wire.internal.CompletionCause;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Records in the registry which service claimed a name, a port or a host first, so that the order is the same after a
 * restart and for all haproxy-template processes. A key is written when a service begins to claim something, and
 * deleted when it stops. The key of a name stays, so that a service doesn't lose its requests while it has no
 * instances. The revision of the key determines the order:
 *
 * <pre>
 *   PREFIX.claims/SERVICE/name/service
 *   PREFIX.claims/SERVICE/port/9000
 *   PREFIX.claims/SERVICE/host/www.example/shop
 * </pre>
 *
 * <p>The keys depend only on the settings in the registry, not on the options of this process, so that processes with
 * different options don't revert each other's changes. Not thread-safe.
 */
final class ClaimHistory implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(ClaimHistory.class.getName());

    /** By default, servers accept at most 128 operations in a transaction. One service has fewer claims than this. */
    private static final int MAX_AT_ONCE = 120;

    private static final long CLOSE_TIMEOUT_SECONDS = 2;

    private final Client client;
    private final DiscoveryKeys keys;
    private final String prefix;
    private final PrefixCache cache;
    private CompletableFuture<?> writing = CompletableFuture.completedFuture(null);
    private volatile String loggedFailure = "";

    ClaimHistory(Client client, DiscoveryKeys keys, RegistryCacheFiles cacheFiles, Runnable whenChanged) {
        this.client = client;
        this.keys = keys;
        this.prefix = keys.root() + ".claims/";
        this.cache = PrefixCache.open(client, prefix, cacheFiles.keys(prefix));
        cache.addListener(update -> whenChanged.run());
        // The cache only counts as ready after its listeners have got the first state.
        detach(cache.ready().thenRun(whenChanged));
    }

    private String key(Claim claim) {
        return prefix + claim.service() + "/" + claim.kind().name().toLowerCase(Locale.ROOT) + "/" + claim.value();
    }

    /** Returns whether the keys have been loaded from the registry. */
    boolean isKnown() {
        return cache.isReady();
    }

    /** Returns the claims of these services and the names of former ones, the oldest first. */
    List<Claim> inOrder(Map<String, ServiceSnapshot> services, PrefixSnapshot registry) {
        PrefixSnapshot recorded = cache.snapshot();
        Map<Claim, Long> since = new HashMap<>();
        Map<String, Long> settingsSince = new HashMap<>();
        services.forEach((service, snapshot) -> {
            for (Claim claim : Claim.of(service, snapshot.settings())) {
                since.put(
                        claim,
                        recorded.get(key(claim)).map(KeyValue::modRevision).orElse(Long.MAX_VALUE));
                settingsSince.computeIfAbsent(
                        service,
                        first -> registry.get(keys.settingsKey(service))
                                .map(KeyValue::createRevision)
                                .orElse(Long.MAX_VALUE));
            }
        });
        for (KeyValue pair : recorded.keyValues()) {
            String[] parts = pair.key().toUtf8().substring(prefix.length()).split("/", -1);
            if (parts.length == 3 && parts[1].equals("name")) {
                since.put(new Claim(parts[0], Kind.NAME, parts[2]), pair.modRevision());
            }
        }
        return since.keySet().stream()
                .sorted(Comparator.<Claim>comparingLong(since::get)
                        .thenComparing(Claim::kind)
                        .thenComparingLong(claim ->
                                claim.kind() == Kind.NAME ? 0 : settingsSince.getOrDefault(claim.service(), 0L))
                        .thenComparing(Claim::service)
                        .thenComparing(Claim::value))
                .toList();
    }

    /** Starts to write which services have begun or stopped to claim something. Doesn't block. */
    void record(Map<String, ServiceSnapshot> services, PrefixSnapshot registry) {
        if (!isKnown() || !writing.isDone()) {
            return;
        }
        PrefixSnapshot recorded = cache.snapshot();
        List<Txn> puts = new ArrayList<>();
        Set<String> wanted = new HashSet<>();
        for (Claim claim : inOrder(services, registry)) {
            String key = key(claim);
            String settingsKey = keys.settingsKey(claim.service());
            Optional<KeyValue> settings = registry.get(settingsKey);
            // Settings that only this process has retained don't exist for the others.
            if (claim.kind() == Kind.NAME || settings.isPresent()) {
                wanted.add(key);
                if (recorded.get(key).isEmpty()) {
                    Compare isCurrent = settings.map(Compare::unchanged).orElseGet(() -> Compare.absent(settingsKey));
                    puts.add(Txn.when(Compare.absent(key), isCurrent).then(Put.of(key, "")));
                }
            }
        }
        // A service can't keep a claim that it has dropped: deletes come first, and don't depend on its keys. A claim
        // that is newer than the snapshot may be for settings that this process hasn't seen yet.
        List<Txn> deletes = recorded.keyValues().stream()
                .filter(pair -> !wanted.contains(pair.key().toUtf8()) && pair.modRevision() <= registry.revision())
                .map(pair -> Txn.when(Compare.unchanged(pair))
                        .then(Delete.key(pair.key().toUtf8())))
                .toList();
        writing = commit(deletes).thenCompose(deleted -> commit(puts)).whenComplete((done, failure) -> {
            if (failure != null) {
                logFailure(CompletionCause.of(failure));
            }
        });
    }

    /** Each change has its own conditions, so that a service that keeps writing doesn't hold up the others. */
    private CompletableFuture<?> commit(List<Txn> changes) {
        if (changes.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        Txn all = Txn.of();
        for (Txn change : changes.subList(0, Math.min(MAX_AT_ONCE, changes.size()))) {
            all = all.then(change);
        }
        return client.kv().async().commit(all);
    }

    /**
     * Logs each reason once. Without records, the age of the settings counts, which has the same result in most cases.
     */
    private void logFailure(Throwable failure) {
        String reason = String.valueOf(failure.getMessage());
        if (!reason.equals(loggedFailure)) {
            loggedFailure = reason;
            LOG.log(
                    System.Logger.Level.WARNING,
                    "cannot record which service claimed a port or host first; check that the user has write"
                            + " permission on the prefix {0}: {1}",
                    prefix,
                    reason);
        }
    }

    /** Waits shortly for the last write. */
    @Override
    public void close() {
        try {
            writing.get(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException unwritten) {
            LOG.log(System.Logger.Level.DEBUG, "claims are recorded at the next start: {0}", unwritten.toString());
        } catch (InterruptedException interruption) {
            Thread.currentThread().interrupt();
        }
        cache.close();
    }
}
