package dev.pharos.server.diagnostics;

import static java.util.Objects.requireNonNull;

import com.google.common.base.Preconditions;
import com.google.common.hash.Hashing;
import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import dev.pharos.formats.registry.DiscoveryJsonCodec;
import dev.pharos.formats.registry.DiscoveryKeys;
import dev.pharos.formats.registry.DiscoveryKeys.ParsedKey;
import dev.pharos.formats.registry.InstanceAttributes;
import dev.pharos.formats.registry.InstanceOverride;
import dev.pharos.formats.registry.InstanceStatus;
import dev.pharos.formats.registry.InternalRegistryKeys;
import dev.pharos.formats.registry.MalformedValueException;
import dev.pharos.formats.registry.Presence;
import dev.pharos.formats.registry.SiteKeys;
import dev.pharos.kvstore.apply.AppliedResult;
import dev.pharos.kvstore.auth.AuthInfo;
import dev.pharos.kvstore.model.ChangeBatch;
import dev.pharos.kvstore.model.ChangeBatch.ChangeBatchListener;
import dev.pharos.kvstore.model.Event;
import dev.pharos.server.diagnostics.ServiceEvent.Cause;
import dev.pharos.wire.proto.etcdserverpb.InternalRaftRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseRevokeResponse;
import dev.pharos.wire.value.Bytes;
import java.io.IOException;
import java.io.StringReader;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Derives the {@link ServiceJournal} from the changes of the store. The history of the store knows neither the user nor
 * whether a lease expired, so the recorder also observes the commands. Owner: the apply thread.
 */
public final class ServiceEventRecorder implements ChangeBatchListener {
    private static final Bytes COPIES = Bytes.fromUtf8(SiteKeys.COPIES);
    private static final Bytes PROXIES = Bytes.fromUtf8("pharos.haproxy/");

    /** How many unavailable instances are remembered. One service cannot displace those of the others. */
    private static final int MAX_UNAVAILABLE = 8192;

    private static final int MAX_UNAVAILABLE_PER_SERVICE = MAX_UNAVAILABLE / 4;
    private static final Set<Cause> UNAVAILABLE = Set.of(Cause.DRAINED, Cause.FAILED, Cause.MAINTENANCE, Cause.CRASHED);

    private final ServiceJournal journal;
    private final Map<Bytes, DiscoveryKeys> registries;
    private final Consumer<ServiceEvent> listener;

    /** The commands of the batch that is being applied, by their revisions. */
    private final Map<Long, Origin> origins = new HashMap<>();

    /**
     * The last event of each instance that cannot take calls, by fingerprints of its service and its ID, oldest first.
     */
    private final Map<Long, Map<Long, Cause>> unavailable = new LinkedHashMap<>();

    private int unavailableCount;

    private long stagedRevision;

    /** @param deletion what it means if the command deletes an instance */
    private record Origin(String user, Cause deletion) {}

    /** A change of a key of a registry. */
    private record Change(Event event, DiscoveryKeys registry, ParsedKey key, Origin origin) {}

    /**
     * Creates the recorder.
     *
     * @param revision of the store before the first command
     * @param listener is told of each event that this member records itself
     */
    public ServiceEventRecorder(
            ServiceJournal journal, List<DiscoveryKeys> registries, long revision, Consumer<ServiceEvent> listener) {
        this.journal = journal;
        this.registries = Stream.concat(Stream.of(DiscoveryKeys.defaults()), registries.stream())
                .distinct()
                .collect(Collectors.toUnmodifiableMap(registry -> Bytes.fromUtf8(registry.rootPrefix()), same -> same));
        this.listener = listener;
        journal.between(0, revision).stream().sorted(ServiceEvent.ORDER).forEach(this::remember);
        restored(revision);
    }

    public ServiceJournal journal() {
        return journal;
    }

    /** Returns whether the events of a registry are recorded. Any thread may call this method. */
    public boolean records(DiscoveryKeys registry) {
        return registries.containsValue(registry);
    }

    /**
     * Notes who has made a revision. It uses the type of the response, because an entry of a peer may have several
     * commands, of which only one is executed.
     *
     * @param revision of the store after the command
     */
    public void onApplied(InternalRaftRequest request, AppliedResult result, long revision) {
        if (revision > stagedRevision) {
            stagedRevision = revision;
            Cause deletion = Cause.REMOVED;
            if (!result.isRejected() && result.response(Object.class) instanceof LeaseRevokeResponse) {
                boolean isExpiry = request.getHeader().getAuthRevision() == AuthInfo.SYSTEM.revision();
                deletion = isExpiry ? Cause.EXPIRED : Cause.REVOKED;
            }
            origins.put(
                    revision,
                    new Origin(
                            deletion == Cause.EXPIRED ? "" : request.getHeader().getUsername(), deletion));
        }
    }

    @Override
    public void published(ChangeBatch batch) {
        for (Event event : batch.events()) {
            if (event.kind() == Event.Kind.DELETE && event.key().startsWith(PROXIES)) {
                recordProxy(event);
            }
            for (Map.Entry<Bytes, DiscoveryKeys> registry : registries.entrySet()) {
                if (event.key().startsWith(registry.getKey())) {
                    record(event, registry.getValue());
                } else if (event.key().startsWith(COPIES)) {
                    String site = event.key().toUtf8().split("/", 3)[1];
                    if (SiteKeys.isName(site)) {
                        record(event, new SiteKeys(site).copyOf(registry.getValue()));
                    }
                }
            }
        }
        origins.clear();
        journal.advanceTo(batch.revision());
    }

    @Override
    public void restored(long revision) {
        stagedRevision = revision;
        journal.advanceTo(revision);
    }

    /** A proxy is not a service, but the expiry of its status is also kept, as the only sign that it has died. */
    private void recordProxy(Event deletion) {
        if (originOf(deletion).deletion() == Cause.EXPIRED) {
            journal.add(new ServiceEvent(
                    PROXIES.toUtf8(),
                    ownerOfProxy(deletion.key()),
                    nameOfProxy(deletion.key()),
                    Cause.EXPIRED,
                    deletion.revision(),
                    System.currentTimeMillis(),
                    "",
                    ""));
        }
    }

    /** Returns whether a revision deleted the status of a proxy because its lease expired. Thread-safe. */
    public boolean isProxyExpiry(Bytes key, long revision) {
        String name = nameOfProxy(key);
        return journal.last(
                        PROXIES.toUtf8(),
                        ownerOfProxy(key),
                        revision,
                        event -> event.revision() == revision && event.id().equals(name))
                .isPresent();
    }

    /** Returns the registry and the application in a proxy's key. An application can have any number of such keys. */
    private static String ownerOfProxy(Bytes key) {
        String name = nameOfProxy(key);
        int end = name.indexOf('/', name.indexOf('/') + 1);
        return end < 0 ? "" : name.substring(0, end);
    }

    private static String nameOfProxy(Bytes key) {
        return ServiceEvent.idOf(key.slice(PROXIES.length()).toUtf8());
    }

    private Origin originOf(Event event) {
        return origins.getOrDefault(event.revision(), new Origin("", Cause.REMOVED));
    }

    private void record(Event event, DiscoveryKeys registry) {
        Origin origin = originOf(event);
        Optional<String> retired = InternalRegistryKeys.parseRetirementKey(registry, event.key());
        if (retired.isPresent() && event.kind() == Event.Kind.PUT) {
            ParsedKey wholeService = new ParsedKey(retired.get(), DiscoveryKeys.KeyType.SETTINGS, "");
            add(new Change(event, registry, wholeService, origin), Cause.RETIRED, "");
        }
        registry.parse(event.key()).ifPresent(key -> record(new Change(event, registry, key, origin)));
    }

    private void record(Change change) {
        boolean isPut = change.event().kind() == Event.Kind.PUT;
        try {
            switch (change.key().keyType()) {
                case INSTANCE -> {
                    if (isPut) {
                        recordInstance(change);
                    } else {
                        Cause deletion = change.origin().deletion();
                        boolean hasLeft = deletion != Cause.EXPIRED && stateBefore(change) == Cause.DRAINED;
                        add(change, hasLeft ? Cause.LEFT : deletion, "");
                    }
                }
                case OVERRIDE -> {
                    if (isPut) {
                        add(change, Cause.OVERRIDDEN, describe(DiscoveryJsonCodec.decodeOverride(valueOf(change))));
                    } else {
                        add(change, Cause.RESET, change.origin().deletion() == Cause.EXPIRED ? "its time was up" : "");
                    }
                }
                case SETTINGS -> {}
            }
        } catch (MalformedValueException | IllegalArgumentException malformed) {
            // Consumers ignore such a value too, and the page of the service shows it.
        }
    }

    private static Bytes valueOf(Change change) {
        return change.event().kv().value();
    }

    private void recordInstance(Change change) {
        InstanceSummary instance = InstanceSummary.read(valueOf(change));
        if (change.event().isCreate()) {
            add(
                    change,
                    Cause.REGISTERED,
                    "on " + instance.host + (instance.version.isEmpty() ? "" : ", version " + instance.version));
        }
        Cause state = instance.state();
        if (state != stateBefore(change)) {
            add(change, state, state == Cause.FAILED ? instance.health : "");
        }
    }

    /** Does not read the previous value, which may be on disk or compacted. */
    private Cause stateBefore(Change change) {
        return unavailable
                .getOrDefault(
                        fingerprintOf(
                                change.registry().root() + "/" + change.key().service()),
                        Map.of())
                .getOrDefault(fingerprintOf(ServiceEvent.idOf(change.key().id())), Cause.RECOVERED);
    }

    private void remember(ServiceEvent event) {
        long service = fingerprintOf(event.registry() + "/" + event.service());
        Map<Long, Cause> own = unavailable.computeIfAbsent(service, first -> new LinkedHashMap<>(2));
        unavailableCount -= own.size();
        if (UNAVAILABLE.contains(event.cause())) {
            own.put(fingerprintOf(event.id()), event.cause());
        } else if (event.cause().isOfRecord()) {
            own.remove(fingerprintOf(event.id()));
        }
        if (own.size() > MAX_UNAVAILABLE_PER_SERVICE) {
            removeOldest(own);
        }
        unavailableCount += own.size();
        if (own.isEmpty()) {
            unavailable.remove(service);
        } else if (unavailableCount > MAX_UNAVAILABLE) {
            unavailableCount -= removeOldest(unavailable).size();
        }
    }

    private static <T> T removeOldest(Map<Long, T> oldestFirst) {
        return requireNonNull(oldestFirst.remove(oldestFirst.keySet().iterator().next()));
    }

    private static long fingerprintOf(String name) {
        return Hashing.farmHashFingerprint64().hashUnencodedChars(name).asLong();
    }

    /** The few fields of an instance's record that events need. A tenant can make decoding all of them expensive. */
    private static final class InstanceSummary {
        private static final int MAX_BYTES = 64 * 1024;

        String host = "";
        String version = "";
        String status = "up";
        String presence = "";
        String health = "";

        /** @throws IllegalArgumentException if the value is not a JSON object with a host */
        static InstanceSummary read(Bytes value) {
            InstanceSummary summary = new InstanceSummary();
            try (JsonReader json = new JsonReader(new StringReader(value.length() > MAX_BYTES ? "" : value.toUtf8()))) {
                json.setStrictness(Strictness.LENIENT);
                summary.readObject(json, "");
            } catch (IOException | IllegalStateException malformed) {
                throw new IllegalArgumentException(malformed);
            }
            Preconditions.checkArgument(!summary.host.isEmpty());
            return summary;
        }

        private void readObject(JsonReader json, String path) throws IOException {
            json.beginObject();
            while (json.hasNext()) {
                switch (path + json.nextName()) {
                    case "host" -> host = json.nextString();
                    case "version" -> version = json.nextString();
                    case "status" -> status = json.nextString();
                    case "metadata" -> readObject(json, "metadata/");
                    case "metadata/" + Presence.KEY -> presence = json.nextString();
                    case "metadata/" + InstanceAttributes.HEALTH -> health = json.nextString();
                    default -> json.skipValue();
                }
            }
            json.endObject();
        }

        /** Returns the event that leads to this state. */
        Cause state() {
            if (presence.equalsIgnoreCase(Presence.CRASHED.name())) {
                return Cause.CRASHED;
            }
            return switch (InstanceStatus.parse(status)) {
                case UP, DEGRADED, WARMING -> Cause.RECOVERED;
                case FAILING -> Cause.FAILED;
                case DRAINING -> Cause.DRAINED;
                case MAINTENANCE -> Cause.MAINTENANCE;
            };
        }
    }

    private static String describe(InstanceOverride override) {
        return Stream.of(
                                override.status().map(InstanceStatus::text),
                                override.weight().map(weight -> "weight " + weight))
                        .flatMap(Optional::stream)
                        .collect(Collectors.joining(", "))
                + (override.reason().isEmpty() ? "" : ": " + override.reason());
    }

    private void add(Change change, Cause cause, String detail) {
        if (change.key().service().length() <= ServiceEvent.MAX_NAME_CHARS) {
            ServiceEvent event = new ServiceEvent(
                    change.registry().root(),
                    change.key().service(),
                    change.key().id(),
                    cause,
                    change.event().revision(),
                    System.currentTimeMillis(),
                    // A member reports a crash in the name of the instance's user.
                    cause == Cause.CRASHED ? "" : change.origin().user(),
                    detail);
            journal.add(event);
            remember(event);
            listener.accept(event);
        }
    }
}
