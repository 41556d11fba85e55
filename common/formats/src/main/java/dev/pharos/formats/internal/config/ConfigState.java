package dev.pharos.formats.internal.config;

import com.google.protobuf.ByteString;
import dev.pharos.formats.internal.config.ConfigMarker.Kind;
import dev.pharos.formats.internal.config.ConfigVersion.Origin;
import dev.pharos.wire.proto.etcdserverpb.Compare;
import dev.pharos.wire.proto.etcdserverpb.DeleteRangeRequest;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import dev.pharos.wire.proto.etcdserverpb.RequestOp;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The configuration of one application and its history at one revision, and the transactions that change them.
 * Immutable.
 *
 * <p>Publishers need no lock. A commit creates the next version, so it fails if another commit came first. Only a
 * commit deletes unused keys, so a successful publisher never loses a key that it relies on.
 */
public final class ConfigState {
    public static final int KEPT_VERSIONS = 50;

    /** Servers accept requests of 1.5 MiB by default. */
    public static final int MAX_FILE_BYTES = 1 << 20;

    /** By default, a transaction and a nested transaction may have 128 operations together. */
    private static final int FAN_OUT = 64;

    private static final int MAX_OPERATIONS = FAN_OUT * FAN_OUT;

    /** Each application adds two conditions. A commit for more applications must be allowed to read the whole root. */
    public static final int MAX_SEPARATE_APPLICATIONS = FAN_OUT / 2;

    /** The remaining operations of a commit are reserved for the history. */
    private static final int MAX_CHANGED_FILES = 4000;

    private final ConfigKeys layout;
    private final long revision;
    private final Map<String, ConfigEntry> keys;
    private final SortedMap<String, Bytes> files;
    private final NavigableMap<Long, ConfigVersion> versions = new TreeMap<>();
    private final Set<String> contentKeys;

    /**
     * How to publish a version.
     *
     * @param preparations to be run first; readers don't notice them
     * @param writes for the {@link #commit}
     * @param isStaged whether the files are too large for the commit. If so, the commit must be planned again after
     *     the preparations, and is followed by the {@link #completion}
     */
    public record Plan(ConfigState base, List<TxnRequest> preparations, List<RequestOp> writes, boolean isStaged) {}

    /**
     * Returns the transaction that publishes the versions of some applications together. It fails if one of their keys
     * was written in the meantime.
     */
    public static TxnRequest commit(List<Plan> plans) {
        List<RequestOp> writes =
                plans.stream().flatMap(plan -> plan.writes().stream()).toList();
        if (writes.size() > MAX_OPERATIONS) {
            throw new IllegalStateException(
                    "the change is too large for one commit; push fewer applications at a time");
        }
        Map<String, Long> readAt = new TreeMap<>();
        boolean isSeparate = plans.size() <= MAX_SEPARATE_APPLICATIONS;
        for (Plan plan : plans) {
            ConfigKeys own = plan.base().layout;
            readAt.merge(isSeparate ? own.prefix() : own.root(), plan.base().revision, Math::min);
            readAt.merge(isSeparate ? own.versions() : own.allHistories(), plan.base().revision, Math::min);
        }
        TxnRequest.Builder commit = transaction(writes).toBuilder();
        readAt.forEach((prefix, revision) ->
                commit.addCompare(writtenBefore(KeyRange.prefix(Bytes.fromUtf8(prefix)), revision + 1)));
        return commit.build();
    }

    /** Creates the state from the entries under the prefix, the entries of the versions, and the content keys. */
    public ConfigState(
            ConfigKeys layout,
            long revision,
            Map<String, ConfigEntry> keys,
            Map<String, ConfigEntry> versions,
            Set<String> contentKeys) {
        this.layout = layout;
        this.revision = revision;
        this.keys = keys;
        this.contentKeys = contentKeys;
        SortedMap<String, ConfigEntry> effective = ConfigMarker.resolve(keys, "");
        effective.values().removeIf(ConfigEntry::hasLease);
        this.files = Collections.unmodifiableSortedMap(ConfigEntry.values(effective));
        versions.values()
                .forEach(entry ->
                        ConfigVersion.parse(entry).ifPresent(version -> this.versions.put(version.number(), version)));
    }

    public ConfigKeys layout() {
        return layout;
    }

    /** Returns the contents by their keys. Keys with leases belong to running applications, and are left out. */
    public SortedMap<String, Bytes> files() {
        return files;
    }

    /** Returns when a key was last written directly. The time of a deletion is unknown, so it counts as now. */
    public long revisionOfDirectWrites() {
        return unrecorded().stream()
                .mapToLong(key -> keys.containsKey(key) ? entry(key).revision() : revision)
                .max()
                .orElse(0);
    }

    public NavigableMap<Long, ConfigVersion> versions() {
        return Collections.unmodifiableNavigableMap(versions);
    }

    /** Returns the keys that differ from the newest version, because they were written directly. */
    public List<String> unrecorded() {
        return ConfigVersion.differences(
                versions.isEmpty() ? Map.of() : versions.lastEntry().getValue().hashes(), hashes(files));
    }

    /** Returns the keys that a version has changed; all its keys for the oldest version. */
    public List<String> changesOf(ConfigVersion version) {
        Map.Entry<Long, ConfigVersion> before = versions.lowerEntry(version.number());
        return ConfigVersion.differences(
                before == null ? Map.of() : before.getValue().hashes(), version.hashes());
    }

    /**
     * Returns the files of a version.
     *
     * @param store reads a key at the revision of this state
     * @throws IllegalStateException if the version or one of its contents is missing
     */
    public SortedMap<String, Bytes> filesOf(long number, Function<String, Optional<Bytes>> store) {
        ConfigVersion version = versions.get(number);
        if (version == null) {
            throw new IllegalStateException("version " + number + " does not exist"
                    + (versions.isEmpty()
                            ? "; no configuration has been pushed yet"
                            : "; the history contains versions " + versions.firstKey() + " to " + versions.lastKey()));
        }
        SortedMap<String, Bytes> contents = new TreeMap<>();
        version.hashes()
                .forEach((key, hash) -> contents.put(
                        key,
                        Optional.ofNullable(files.get(key))
                                .filter(current -> ConfigEntry.hash(current).equals(hash))
                                .or(() -> store.apply(layout.contents() + hash)
                                        .filter(kept -> ConfigEntry.hash(kept).equals(hash)))
                                .filter(content -> key.startsWith(layout.prefix()))
                                .orElseThrow(() -> new IllegalStateException("the content of " + key + " in version "
                                        + number + " is missing or corrupt"))));
        return contents;
    }

    /**
     * Returns the files after a rollback to a version. Keys that the version does not contain are kept if they were
     * last written directly, because they usually belong to another writer.
     *
     * @param contents the result of {@link #filesOf} for that version
     */
    public SortedMap<String, Bytes> rolledBackTo(long number, Map<String, Bytes> contents) {
        Set<String> published = new HashSet<>();
        for (ConfigVersion later : versions.tailMap(number, false).values()) {
            changesOf(later).forEach(later.origin().isPublication() ? published::add : published::remove);
        }
        unrecorded().forEach(published::remove);
        SortedMap<String, Bytes> target = new TreeMap<>(files);
        target.keySet().removeAll(published);
        target.putAll(contents);
        return target;
    }

    /** Returns the version that an instance runs, with a plus sign if it also has a key that was written directly. */
    public String versionOf(ConfigReport.State instance) {
        return versions.descendingMap().values().stream()
                .filter(version -> version.revision() <= instance.revision())
                .findFirst()
                .map(version -> version.number()
                        + (!instance.newestKey().startsWith(layout.prefix())
                                        || instance.newestHash()
                                                .equals(version.hashes().get(instance.newestKey()))
                                ? ""
                                : "+"))
                .orElse("-");
    }

    private static SortedMap<String, String> hashes(Map<String, Bytes> contents) {
        SortedMap<String, String> hashes = new TreeMap<>();
        contents.forEach((key, content) -> hashes.put(key, ConfigEntry.hash(content)));
        return hashes;
    }

    /**
     * Plans a version with these files. Direct writes are first recorded as a separate version.
     *
     * @param applications how many applications share the commit
     * @throws IllegalStateException if the change is too large, or the {@link #completion} is not done
     */
    public Plan plan(SortedMap<String, Bytes> target, Origin origin, int applications) {
        List<String> changed = ConfigVersion.differences(files, target);
        if (changed.size() > MAX_CHANGED_FILES) {
            throw new IllegalStateException("a version can change at most " + MAX_CHANGED_FILES
                    + " files, but this version changes " + changed.size());
        }
        if (markers(Kind.LIVE).findAny().isPresent()) {
            throw new IllegalStateException(
                    "an earlier large push is incomplete; run \"pharos config push\" to complete it");
        }
        long first = versions.isEmpty() ? 1 : versions.lastKey() + 1;
        List<ConfigVersion> created = new ArrayList<>();
        if (!unrecorded().isEmpty()) {
            created.add(
                    new ConfigVersion(first, 0, new Origin("", "Written directly", origin.time(), ""), hashes(files)));
        }
        long number = first + created.size();
        created.add(new ConfigVersion(number, 0, origin, hashes(target)));

        List<RequestOp> preparations = missingContents(target);
        List<RequestOp> commit = new ArrayList<>();
        created.forEach(version -> commit.add(put(layout.version(version.number()), version.encode())));
        List<RequestOp> writes = changed.stream()
                .map(key -> write(key, Optional.ofNullable(target.get(key))))
                .toList();
        boolean isStaged = bytes(commit) + bytes(writes) > MAX_FILE_BYTES / applications;
        if (isStaged) {
            changed.forEach(
                    key -> stage(new ConfigMarker(key, Kind.NEXT, origin.token()), target, preparations, commit));
        } else {
            commit.addAll(writes);
        }
        garbage(created, origin.token())
                .limit(Math.max(0, MAX_OPERATIONS / applications - commit.size()))
                .forEach(key -> commit.add(write(key, Optional.empty())));
        return new Plan(this, inBatches(preparations), commit, isStaged);
    }

    private List<RequestOp> missingContents(Map<String, Bytes> target) {
        Set<String> known = new HashSet<>(contentKeys);
        List<RequestOp> puts = new ArrayList<>();
        Stream.concat(files.values().stream(), target.values().stream()).forEach(content -> {
            String key = layout.contents() + ConfigEntry.hash(content);
            if (known.add(key)) {
                puts.add(put(key, content));
            }
        });
        return puts;
    }

    private void stage(
            ConfigMarker next, Map<String, Bytes> target, List<RequestOp> preparations, List<RequestOp> commit) {
        if (!keys.containsKey(next.key())) {
            preparations.add(put(next.key(), ConfigMarker.encodeNext(Optional.ofNullable(target.get(next.file())))));
        }
        commit.add(put(next.as(Kind.LIVE).key(), Bytes.EMPTY));
    }

    /** Returns the keys of old versions, of unreferenced contents, and of files that failed pushes have staged. */
    private Stream<String> garbage(List<ConfigVersion> created, String ownToken) {
        long oldest = created.get(created.size() - 1).number() - KEPT_VERSIONS + 1;
        Set<String> unused = new HashSet<>(contentKeys);
        Stream.concat(versions.tailMap(oldest).values().stream(), created.stream())
                .forEach(version -> version.hashes().values().forEach(hash -> unused.remove(layout.contents() + hash)));
        return Stream.of(
                        versions.headMap(oldest).keySet().stream().map(layout::version),
                        unused.stream(),
                        markers(Kind.NEXT)
                                .filter(marker -> !marker.token().equals(ownToken))
                                .map(ConfigMarker::key)
                                .filter(key -> !entry(key).hasLease()))
                .flatMap(some -> some);
    }

    private ConfigEntry entry(String key) {
        return Objects.requireNonNull(keys.get(key));
    }

    private Stream<ConfigMarker> markers(Kind kind) {
        return keys.keySet().stream()
                .flatMap(key -> ConfigMarker.parse(key).stream())
                .filter(marker -> marker.kind() == kind);
    }

    /** Returns the transactions that move committed staged contents into their keys. Any client may run them. */
    public List<TxnRequest> completion() {
        return inBatches(markers(Kind.LIVE)
                .map(live -> {
                    List<RequestOp> removal = List.of(
                            write(live.key(), Optional.empty()),
                            write(live.as(Kind.NEXT).key(), Optional.empty()));
                    Compare isPending = writtenBefore(KeyRange.single(Bytes.fromUtf8(live.key())), 0).toBuilder()
                            .setResult(Compare.CompareResult.GREATER)
                            .build();
                    return nested(TxnRequest.newBuilder()
                            .addCompare(isPending)
                            .addCompare(writtenBefore(
                                    KeyRange.single(Bytes.fromUtf8(live.file())),
                                    entry(live.key()).revision()))
                            .addSuccess(write(live.file(), Optional.ofNullable(files.get(live.file()))))
                            .addAllSuccess(removal)
                            .addAllFailure(removal));
                })
                .toList());
    }

    private static Compare writtenBefore(KeyRange range, long revision) {
        return Compare.newBuilder()
                .setKey(range.key().toByteString())
                .setRangeEnd(range.rangeEnd().toByteString())
                .setTarget(Compare.CompareTarget.MOD)
                .setResult(Compare.CompareResult.LESS)
                .setModRevision(revision)
                .build();
    }

    private static RequestOp put(String key, Bytes value) {
        return put(key, value, 0);
    }

    public static RequestOp put(String key, Bytes value, long lease) {
        return RequestOp.newBuilder()
                .setRequestPut(PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .setValue(value.toByteString())
                        .setLease(lease))
                .build();
    }

    /** Returns a put, or a deletion if the value is empty. */
    public static RequestOp write(String key, Optional<Bytes> value) {
        return value.map(content -> put(key, content))
                .orElseGet(() -> RequestOp.newBuilder()
                        .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)))
                        .build());
    }

    private static RequestOp nested(TxnRequest.Builder transaction) {
        return RequestOp.newBuilder().setRequestTxn(transaction).build();
    }

    private static long bytes(List<RequestOp> operations) {
        return operations.stream().mapToLong(RequestOp::getSerializedSize).sum();
    }

    /** Returns one transaction for up to 4,096 operations. */
    private static TxnRequest transaction(List<RequestOp> operations) {
        TxnRequest.Builder outer = TxnRequest.newBuilder();
        if (operations.size() <= FAN_OUT) {
            return outer.addAllSuccess(operations).build();
        }
        for (int from = 0; from < operations.size(); from += FAN_OUT) {
            outer.addSuccess(nested(TxnRequest.newBuilder()
                    .addAllSuccess(operations.subList(from, Math.min(operations.size(), from + FAN_OUT)))));
        }
        return outer.build();
    }

    /** Returns transactions that servers accept by default, with these operations in order. */
    public static List<TxnRequest> inBatches(List<RequestOp> operations) {
        List<TxnRequest> batches = new ArrayList<>();
        for (int from = 0, to = 0; from < operations.size(); from = to) {
            int maxCount = operations.get(from).hasRequestTxn() ? FAN_OUT : MAX_OPERATIONS;
            long bytes = operations.get(to++).getSerializedSize();
            while (to < operations.size()
                    && to - from < maxCount
                    && bytes + operations.get(to).getSerializedSize() <= MAX_FILE_BYTES) {
                bytes += operations.get(to++).getSerializedSize();
            }
            batches.add(transaction(operations.subList(from, to)));
        }
        return batches;
    }
}
