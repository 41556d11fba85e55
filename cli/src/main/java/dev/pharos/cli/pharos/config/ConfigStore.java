package dev.pharos.cli.pharos.config;

import dev.pharos.cli.pharos.services.ServicesContext;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.Kv;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.CallOutcomeUnknownException;
import dev.pharos.client.model.KeyValue;
import dev.pharos.formats.internal.config.ConfigEntry;
import dev.pharos.formats.internal.config.ConfigKeys;
import dev.pharos.formats.internal.config.ConfigMarker;
import dev.pharos.formats.internal.config.ConfigReport;
import dev.pharos.formats.internal.config.ConfigState;
import dev.pharos.formats.internal.config.ConfigVersion;
import dev.pharos.formats.registry.DiscoveryKeys;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.text.ByteText;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import dev.pharos.wire.value.Bytes;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Reads and changes the configuration under one prefix in a cluster. */
final class ConfigStore {
    /** A commit also fails if another client queries the status at that moment. */
    private static final int MAX_ATTEMPTS = 10;

    final ServicesContext cluster;
    final ConfigKeys keys;
    private final Kv kv;

    ConfigStore(ServicesContext cluster, ConfigKeys keys) {
        this.cluster = cluster;
        this.keys = keys;
        this.kv = cluster.client().kv().withTimeout(cluster.timeout());
    }

    ConfigState read() {
        long revision = kv.get(Get.prefix(keys.prefix()).countOnly()).revision();
        return new ConfigState(
                keys,
                revision,
                scan(Get.prefix(keys.prefix()).atRevision(revision)),
                scan(Get.prefix(keys.versions()).atRevision(revision)),
                scan(Get.prefix(keys.contents()).atRevision(revision).keysOnly())
                        .keySet());
    }

    private SortedMap<String, ConfigEntry> scan(Get range) {
        SortedMap<String, ConfigEntry> entries = new TreeMap<>();
        try (Stream<KeyValue> pairs = kv.scan(range)) {
            pairs.forEach(pair -> entries.put(
                    pair.key().toUtf8(), new ConfigEntry(pair.value(), pair.modRevision(), pair.lease() != 0)));
        }
        return entries;
    }

    SortedMap<String, Bytes> filesOf(ConfigState state, long version) {
        return state.filesOf(version, key -> kv.get(key).map(KeyValue::value));
    }

    /** Returns the reports under a prefix, by APPLICATION/ID. */
    SortedMap<String, ConfigReport> reports(String prefix) {
        SortedMap<String, ConfigReport> reports = new TreeMap<>();
        scan(Get.prefix(prefix))
                .forEach((key, entry) -> ConfigReport.parse(entry.value())
                        .filter(report -> ConfigMarker.isToken(key.substring(key.lastIndexOf('/') + 1)))
                        .ifPresent(report ->
                                reports.put(key.substring(keys.reports().length()), report)));
        return reports;
    }

    Optional<ConfigReport> report(String id) {
        return kv.get(keys.reports() + id).flatMap(pair -> ConfigReport.parse(pair.value()));
    }

    /** Returns how many instances of a service are registered; 0 if the user lacks permission. */
    long registered(String service) {
        try {
            return kv
                    .get(Get.prefix(cluster.keys().typePrefix(service, DiscoveryKeys.KeyType.INSTANCE))
                            .keysOnly())
                    .keyValues()
                    .stream()
                    .filter(pair -> cluster.keys().parse(pair.key()).isPresent())
                    .count();
        } catch (IllegalArgumentException noService) {
            return 0;
        } catch (CallFailedException failure) {
            if (failure.is(EtcdError.PERMISSION_DENIED)) {
                return 0;
            }
            throw failure;
        }
    }

    void run(List<TxnRequest> transactions) throws InterruptedException {
        for (TxnRequest transaction : transactions) {
            commit(transaction);
        }
    }

    private boolean commit(TxnRequest transaction) throws InterruptedException {
        return Futures.getResponse(cluster.client().rpc().kv().txn(transaction, cluster.timeout()))
                .getSucceeded();
    }

    /**
     * Publishes files as a new version, and returns its number.
     *
     * @param shown the files against which the user has reviewed the diff
     */
    long publish(Map<String, Bytes> shown, SortedMap<String, Bytes> target, ConfigVersion.Origin origin)
            throws InterruptedException {
        try {
            return tryToPublish(shown, target, origin);
        } catch (CallFailedException failure) {
            throw failure.isTransient()
                    ? new IllegalStateException(
                            failure.getMessage()
                                    + ". To see whether the version was published, run: pharos config history",
                            failure)
                    : failure;
        }
    }

    private long tryToPublish(Map<String, Bytes> shown, SortedMap<String, Bytes> target, ConfigVersion.Origin origin)
            throws InterruptedException {
        boolean isUnsure = false;
        // The last round only looks for the result of the one before it.
        for (int attempt = 0; attempt <= MAX_ATTEMPTS; attempt++) {
            ConfigState state = read();
            run(state.completion());
            Optional<ConfigVersion> own = state.versions().values().stream()
                    .filter(version -> version.origin().token().equals(origin.token()))
                    .findFirst();
            if (own.isPresent()) {
                return own.get().number();
            }
            if (!state.files().equals(shown)) {
                throw ExitException.error(ByteText.ofUnicode("another client changed "
                        + String.join(", ", ConfigVersion.differences(shown, state.files()))
                        + " concurrently, so nothing was published; run the command again to see the new diff"));
            }
            if (attempt < MAX_ATTEMPTS && state.completion().isEmpty()) {
                isUnsure |= !advance(state.plan(target, origin));
            }
        }
        throw ExitException.error(
                isUnsure
                        ? "the cluster did not confirm the change; to see whether it was published,"
                                + " run: pharos config history"
                        : "other clients keep changing the configuration, so nothing was published; try again");
    }

    /** Takes the next step of a plan. Returns false if its outcome is unknown; the next read reveals the outcome. */
    private boolean advance(ConfigState.Plan plan) throws InterruptedException {
        try {
            run(plan.preparations().isEmpty() ? List.of(plan.commit()) : plan.preparations());
            return true;
        } catch (CallOutcomeUnknownException unknown) {
            return false;
        }
    }
}
