package dev.pharos.kvstore.operations;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.primitives.Longs;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.kvstore.apply.ApplyCost;
import dev.pharos.kvstore.cluster.ClusterState;
import dev.pharos.wire.internal.DurableFiles;
import dev.pharos.wire.internal.platform.PlatformFiles;
import dev.pharos.wire.proto.etcdserverpb.ApplyLimits;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntToLongFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The smallest memory limits of all members. Every member stores what any member accepts, so every member admits
 * writes by these limits instead of its own (ADR 47). Thread-safe.
 *
 * <p>Members announce their limits when they connect to each other. The announcements are kept in a file, so that the
 * limits of a member that is down still hold after a restart. They are not part of the replicated state, because etcd
 * members would drop them from their snapshots.
 */
public final class ClusterLimits {
    private static final System.Logger LOG = System.getLogger(ClusterLimits.class.getName());

    private final long self;
    private final MemberLimits own;
    private final Supplier<ClusterState> cluster;
    private final Path file;

    @GuardedBy("this")
    private final Map<Long, MemberLimits> announced = new TreeMap<>();

    private volatile Agreement agreement;

    /** Owned by the thread that calls {@link #save}. */
    private String savedText = "";

    /**
     * The limits of one member, in bytes.
     *
     * @param keyBytes the heap for the key index and the leases
     * @param userBytes the heap for users and roles
     * @param entryBytes the largest log entry that the member can receive
     * @param readBytes what one command may read; see {@link ApplyCost}
     * @param changedBytes what one command may change
     */
    public record MemberLimits(long keyBytes, long userBytes, long entryBytes, long readBytes, long changedBytes) {
        /** The version of the formulas in {@link ApplyCost}. */
        private static final String VERSION = "v1";

        private static final int COUNT = 5;

        private static MemberLimits of(IntToLongFunction limit) {
            long[] all = IntStream.range(0, COUNT).mapToLong(limit).toArray();
            return new MemberLimits(all[0], all[1], all[2], all[3], all[4]);
        }

        private long[] toArray() {
            return new long[] {keyBytes, userBytes, entryBytes, readBytes, changedBytes};
        }

        private MemberLimits min(MemberLimits other) {
            return of(index -> Math.min(toArray()[index], other.toArray()[index]));
        }

        /** Returns the announcement of these limits. */
        public String encode() {
            return VERSION + "," + Longs.join(",", toArray());
        }

        /** Returns empty for a member that announces nothing, such as etcd, or that uses other formulas. */
        private static Optional<MemberLimits> decode(String text) {
            List<String> fields = List.of(text.split(",", -1));
            List<Long> limits = fields.stream()
                    .skip(1)
                    .map(Longs::tryParse)
                    .takeWhile(limit -> limit != null && limit > 0)
                    .toList();
            return fields.get(0).equals(VERSION) && limits.size() >= COUNT
                    ? Optional.of(of(limits::get))
                    : Optional.empty();
        }
    }

    /**
     * The limits for one membership.
     *
     * @param isUnanimous whether all members have announced limits, and therefore enforce those in a log entry
     */
    public record Agreement(ClusterState cluster, MemberLimits smallest, ApplyLimits perCommand, boolean isUnanimous) {
        /** Returns the limits that a log entry may carry. */
        Optional<ApplyLimits> forEntries() {
            return isUnanimous ? Optional.of(perCommand) : Optional.empty();
        }
    }

    /** Starts with the announcements in a file, which need not exist. */
    public ClusterLimits(long self, MemberLimits own, Supplier<ClusterState> cluster, Path file) {
        this.self = self;
        this.own = own;
        this.cluster = cluster;
        this.file = file;
        this.agreement = agree();
        load();
    }

    private void load() {
        try {
            for (String line : Files.exists(file) ? Files.readAllLines(file) : List.<String>of()) {
                int space = Math.max(0, line.indexOf(' '));
                onAnnounced(Long.parseUnsignedLong(line.substring(0, space), 16), line.substring(space + 1));
            }
        } catch (IOException | NumberFormatException unreadable) {
            LOG.log(
                    Level.WARNING,
                    "cannot read " + file + ", so the limits of the other members apply only once they have connected: "
                            + unreadable);
        }
    }

    public MemberLimits own() {
        return own;
    }

    public MemberLimits smallest() {
        return current().smallest();
    }

    // States are immutable, and each change creates a new one.
    @SuppressWarnings("ReferenceEquality")
    Agreement current() {
        Agreement known = agreement;
        return known.cluster() == cluster.get() ? known : update();
    }

    /** Records what a member has announced; an empty string if it has announced nothing. */
    public synchronized void onAnnounced(long member, String limits) {
        announced.compute(member, (same, before) -> MemberLimits.decode(limits).orElse(null));
        update();
    }

    private synchronized Agreement update() {
        MemberLimits before = agreement.smallest();
        agreement = agree();
        if (!agreement.smallest().equals(before)) {
            LOG.log(
                    agreement.smallest().keyBytes() < own.keyBytes() ? Level.WARNING : Level.INFO,
                    "writes are limited by the smallest heap, which is that of " + membersWithSmallestHeap());
        }
        return agreement;
    }

    private synchronized Agreement agree() {
        ClusterState state = cluster.get();
        announced.keySet().removeAll(state.removed());
        announced.put(self, own);
        Set<Long> members = state.members().keySet();
        MemberLimits smallest = own;
        for (long id : members) {
            smallest = smallest.min(announced.getOrDefault(id, own));
        }
        ApplyLimits perCommand = ApplyLimits.newBuilder()
                .setMembership(state.membershipChecksum())
                .setVisitedKeys(ApplyCost.MAX_VISITED_KEYS)
                .setReadBytes(smallest.readBytes())
                .setChangedBytes(smallest.changedBytes())
                .build();
        return new Agreement(state, smallest, perCommand, announced.keySet().containsAll(members));
    }

    /** Names the members that have the least memory for keys. */
    synchronized String membersWithSmallestHeap() {
        long least = agreement.smallest().keyBytes();
        Map<Long, MemberLimits> known = Map.copyOf(announced);
        return agreement.cluster().sorted().stream()
                .filter(member -> known.getOrDefault(member.id(), own).keyBytes() == least)
                .map(member -> member.hasStarted() ? member.name() : member.hexId())
                .collect(Collectors.joining(", "));
    }

    /** Writes the announcements to the file if they have changed. Blocks; call it periodically from one thread. */
    public void save() {
        String text = toText();
        try {
            if (!text.equals(savedText)) {
                DurableFiles.replace(file, out -> out.write(text.getBytes(UTF_8)), PlatformFiles.privateFile());
                savedText = text;
            }
        } catch (IOException unwritable) {
            throw new UncheckedIOException("cannot write " + file, unwritable);
        }
    }

    private synchronized String toText() {
        return announced.entrySet().stream()
                .filter(each -> each.getKey() != self)
                .map(each ->
                        Long.toHexString(each.getKey()) + " " + each.getValue().encode() + "\n")
                .collect(Collectors.joining());
    }
}
