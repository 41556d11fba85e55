package dev.pharos.cli.pharos.config;

import com.google.common.base.Suppliers;
import dev.pharos.cli.pharos.services.ServicesContext;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.Kv;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.CallOutcomeUnknownException;
import dev.pharos.client.model.KeyValue;
import dev.pharos.discovery.internal.OwnPermissions;
import dev.pharos.formats.internal.ApplicationRole;
import dev.pharos.formats.internal.config.ConfigEntry;
import dev.pharos.formats.internal.config.ConfigKeys;
import dev.pharos.formats.internal.config.ConfigMarker;
import dev.pharos.formats.internal.config.ConfigReport;
import dev.pharos.formats.internal.config.ConfigState;
import dev.pharos.formats.internal.config.ConfigVersion;
import dev.pharos.formats.registry.DiscoveryKeys;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.text.ByteText;
import dev.pharos.runtime.text.TerminalText;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleGetRequest;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import dev.pharos.wire.value.Bytes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Reads and changes the configuration of the applications under one root prefix. */
final class ConfigStore {
    /** A commit also fails if another client queries the status at that moment. */
    private static final int MAX_ATTEMPTS = 10;

    final ServicesContext cluster;

    /** The keys of the shared configuration, from which those of each application derive. */
    final ConfigKeys keys;

    private final Kv kv;
    private final Supplier<List<String>> reportPrefixes = Suppliers.memoize(this::findReportPrefixes);
    private final Supplier<SortedSet<String>> visible = Suppliers.memoize(this::findVisibleApplications);

    ConfigStore(ServicesContext cluster, ConfigKeys keys) {
        this.cluster = cluster;
        this.keys = keys;
        this.kv = cluster.client().kv().withTimeout(cluster.timeout());
    }

    ConfigState read(String application) {
        ConfigKeys own = keys.withApplication(application);
        return unlessDenied(() -> read(own))
                .orElseThrow(() -> new IllegalStateException("permission denied: these"
                        + " credentials may not manage the configuration of " + TerminalText.line(application)
                        + ". Check the name and the credentials. If both are right, an operator can run:"
                        + " pharos apps add PIPELINE --configures " + TerminalText.shellWord(application)));
    }

    ConfigState read(ConfigKeys own) {
        long revision = kv.get(Get.prefix(own.prefix()).countOnly()).revision();
        return new ConfigState(
                own,
                revision,
                scan(Get.prefix(own.prefix()).atRevision(revision)),
                scan(Get.prefix(own.versions()).atRevision(revision)),
                scan(Get.prefix(own.contents()).atRevision(revision).keysOnly()).keySet());
    }

    /** Returns all applications that have files or a history. Requires the permission to read all of them. */
    SortedSet<String> allApplications() {
        SortedSet<String> names = new TreeSet<>();
        for (String root : List.of(keys.root(), keys.allHistories())) {
            try (Stream<KeyValue> pairs = kv.scan(Get.prefix(root).keysOnly())) {
                pairs.map(pair -> pair.key().toUtf8().substring(root.length()))
                        .filter(rest -> rest.indexOf('/') > 0)
                        .forEach(rest -> names.add(rest.substring(0, rest.indexOf('/'))));
            }
        }
        return names;
    }

    /** Returns all applications for an operator, and its own applications for a pipeline. */
    SortedSet<String> visibleApplications() {
        return visible.get();
    }

    private SortedSet<String> findVisibleApplications() {
        return unlessDenied(this::allApplications).orElseGet(() -> {
            SortedSet<String> own = ApplicationRole.valuesOf(
                    ApplicationRole.Grant.CONFIGURES,
                    OwnPermissions.read(cluster.client(), cluster.timeout()).permissions());
            if (own.isEmpty()) {
                throw new IllegalStateException("this user may not list " + keys.root()
                        + " and is no pipeline; name the application, or run: pharos apps add NAME"
                        + " --preset pipeline --configures APPLICATION");
            }
            return own;
        });
    }

    /** Returns whether a name has a configuration or a role, or whether this user has a permission for it alone. */
    boolean isKnown(String application) {
        return visibleApplications().contains(application)
                || Futures.await(cluster.client()
                        .rpc()
                        .auth()
                        .role(
                                AuthRoleGetRequest.newBuilder()
                                        .setRole(application)
                                        .build(),
                                cluster.timeout())
                        .handle((role, missing) -> missing == null));
    }

    /** Permissions are also checked for the branch that is not executed. */
    boolean mayWriteShared() {
        return unlessDenied(() -> kv.commit(Txn.of().otherwise(Put.of(keys.prefix(), ""))))
                .isPresent();
    }

    static <T> Optional<T> unlessDenied(Supplier<T> read) {
        try {
            return Optional.of(read.get());
        } catch (CallFailedException failure) {
            if (failure.is(EtcdError.PERMISSION_DENIED)) {
                return Optional.empty();
            }
            throw failure;
        }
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

    private List<String> findReportPrefixes() {
        if (unlessDenied(() -> kv.get(Get.prefix(keys.allReports()).countOnly()))
                .isPresent()) {
            return List.of(keys.allReports());
        }
        return OwnPermissions.read(cluster.client(), cluster.timeout()).permissions().stream()
                .map(permission -> permission.getKey().toStringUtf8())
                .filter(prefix -> prefix.startsWith(keys.allReports()))
                .toList();
    }

    /** Returns the reports that answer any of some questions, by APPLICATION/ID. A pipeline sees only its own. */
    SortedMap<String, ConfigReport> reports(Collection<ConfigMarker> questions) {
        SortedMap<String, ConfigReport> reports = new TreeMap<>();
        reportPrefixes.get().forEach(prefix -> {
            try (Stream<KeyValue> pairs = kv.scan(Get.prefix(prefix))) {
                pairs.forEach(pair -> {
                    String id = pair.key().toUtf8().substring(keys.allReports().length());
                    ConfigReport.parse(pair.value())
                            .filter(report -> ConfigMarker.isToken(id.substring(id.lastIndexOf('/') + 1))
                                    && questions.stream().anyMatch(report::answers))
                            .ifPresent(report -> reports.put(id, report));
                });
            }
        });
        return reports;
    }

    Optional<ConfigReport> report(String id) {
        return kv.get(keys.allReports() + id).flatMap(pair -> ConfigReport.parse(pair.value()));
    }

    /** Returns how many instances of a service are registered; 0 if the user lacks permission. */
    long registered(String service) {
        Get instances = Get.prefix(cluster.keys().typePrefix(service, DiscoveryKeys.KeyType.INSTANCE))
                .keysOnly();
        return unlessDenied(() -> kv.get(instances).keyValues()).orElse(List.of()).stream()
                .filter(pair -> cluster.keys().parse(pair.key()).isPresent())
                .count();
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
     * The files that one application is to have.
     *
     * @param shown the state against which the user has reviewed the diff
     */
    record Change(ConfigState shown, SortedMap<String, Bytes> target) {
        String application() {
            return shown.layout().application();
        }

        boolean changesFiles() {
            return !target.equals(shown.files());
        }
    }

    /** Publishes a new version of some applications atomically, and returns the number of each version. */
    SortedMap<String, Long> publish(List<Change> changes, ConfigVersion.Origin origin) throws InterruptedException {
        try {
            return tryToPublish(changes, origin);
        } catch (CallFailedException failure) {
            throw failure.isTransient()
                    ? new IllegalStateException(
                            failure.getMessage()
                                    + ". To see whether the version was published, run: pharos config history",
                            failure)
                    : failure;
        }
    }

    private SortedMap<String, Long> tryToPublish(List<Change> changes, ConfigVersion.Origin origin)
            throws InterruptedException {
        boolean isUnsure = false;
        // The last round only looks for the result of the one before it.
        for (int attempt = 0; attempt <= MAX_ATTEMPTS; attempt++) {
            SortedMap<String, Long> published = new TreeMap<>();
            List<ConfigState.Plan> plans = new ArrayList<>();
            for (Change change : changes) {
                ConfigState state = read(change.application());
                run(state.completion());
                state.versions().values().stream()
                        .filter(version -> version.origin().token().equals(origin.token()))
                        .forEach(own -> published.put(change.application(), own.number()));
                if (!published.containsKey(change.application())
                        && state.completion().isEmpty()) {
                    requireUnchanged(change.shown(), state);
                    plans.add(state.plan(change.target(), origin, changes.size()));
                }
            }
            if (published.size() == changes.size()) {
                return published;
            }
            if (attempt < MAX_ATTEMPTS && plans.size() == changes.size()) {
                isUnsure |= !advance(plans);
            }
        }
        throw ExitException.error(
                isUnsure
                        ? "the cluster did not confirm the change; to see whether it was published,"
                                + " run: pharos config history"
                        : "other clients keep changing the configuration, so nothing was published; try again");
    }

    private static void requireUnchanged(ConfigState shown, ConfigState now) {
        if (!now.files().equals(shown.files())) {
            throw ExitException.error(ByteText.ofUnicode(
                    "another client changed " + String.join(", ", ConfigVersion.differences(shown.files(), now.files()))
                            + " concurrently, so nothing was published; run the command again to see the new diff"));
        }
    }

    /** Takes the next step. Returns false if its outcome is unknown; the next read reveals the outcome. */
    private boolean advance(List<ConfigState.Plan> plans) throws InterruptedException {
        List<TxnRequest> preparations =
                plans.stream().flatMap(plan -> plan.preparations().stream()).toList();
        try {
            run(preparations.isEmpty() ? List.of(ConfigState.commit(plans)) : preparations);
            return true;
        } catch (CallOutcomeUnknownException unknown) {
            return false;
        }
    }
}
