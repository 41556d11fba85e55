package dev.pharos.recovery.backup;

import com.google.gson.JsonObject;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import dev.pharos.kvstore.backup.BackupFeed;
import dev.pharos.kvstore.bbolt.BoltDatabase;
import dev.pharos.kvstore.bbolt.BucketCursor;
import dev.pharos.kvstore.bbolt.BucketRows;
import dev.pharos.kvstore.bbolt.InMemoryBucket;
import dev.pharos.kvstore.index.IndexEditor;
import dev.pharos.kvstore.index.IndexEntry;
import dev.pharos.kvstore.index.KeyIndex;
import dev.pharos.kvstore.model.EncodedKeyValue;
import dev.pharos.kvstore.model.Event;
import dev.pharos.kvstore.model.Event.SubRevision;
import dev.pharos.kvstore.mvcc.KeyBucketRow;
import dev.pharos.kvstore.mvcc.StoreImport;
import dev.pharos.recovery.archive.WorkDirectory;
import dev.pharos.recovery.datadir.DatabaseFileReader;
import dev.pharos.recovery.datadir.DatabaseWriter;
import dev.pharos.runtime.text.ProgressLine;
import dev.pharos.wire.proto.authpb.Role;
import dev.pharos.wire.proto.authpb.User;
import dev.pharos.wire.proto.leasepb.Lease;
import dev.pharos.wire.proto.pharospb.Accounts;
import dev.pharos.wire.proto.pharospb.HistoryRecord;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The store as it was at one revision: a snapshot and the changes after it, both in files.
 *
 * @param time approximately when the cluster had that revision
 */
public record StoreImage(SnapshotFile snapshot, ChangeLog changes, long revision, Optional<Instant> time) {
    /** For a lease that had ended before the backup could ask for it. */
    private static final long UNKNOWN_TTL_SECONDS = 60;

    /** Returns a moment of a database file, which must be {@link Moment.Latest} or a revision. */
    static StoreImage of(Path file, Moment moment, WorkDirectory work) throws IOException {
        SnapshotFile snapshot = SnapshotFile.read(file);
        long revision = moment instanceof Moment.Revision wanted ? wanted.number() : snapshot.revision();
        if (revision < snapshot.oldestRevision() || revision > snapshot.revision()) {
            throw new IllegalStateException("the snapshot does not contain " + moment + ", only the revisions from "
                    + snapshot.oldestRevision() + " to " + snapshot.revision());
        }
        try (ChangeLog none = new ChangeLog(snapshot, work.newPath())) {
            return new StoreImage(snapshot, none, revision, Optional.empty());
        }
    }

    StoreImage at(long otherRevision, Instant otherTime) {
        return new StoreImage(snapshot, changes, otherRevision, Optional.of(otherTime));
    }

    /** Returns the revision, with its time if that is known. */
    @Override
    public String toString() {
        return "revision " + revision
                + time.map(known -> " (" + known.truncatedTo(ChronoUnit.SECONDS) + ")")
                        .orElse("");
    }

    public JsonObject toJson() {
        JsonObject json = new JsonObject();
        json.addProperty("revision", revision);
        time.ifPresent(known -> json.addProperty("time", known.toString()));
        return json;
    }

    /**
     * Returns whether this image has all the changes of another one of the same cluster, whose changes are all
     * committed. A higher revision does not prove that, because a member's log may end with writes that a later leader
     * replaced.
     */
    boolean includes(StoreImage committed) {
        return revision >= committed.revision
                && changes.accountsVersion() >= committed.changes.accountsVersion()
                && (snapshot.oldestRevision() >= committed.revision
                        || committed.snapshot.oldestRevision() >= committed.revision
                        || changesAt(committed.revision).equals(committed.changesAt(committed.revision)));
    }

    private List<Bytes> changesAt(long wanted) {
        List<Bytes> pairs = new ArrayList<>();
        try (BoltDatabase db = BoltDatabase.open(snapshot.path());
                Records row = new Records(db)) {
            while (row.next()) {
                if (ByteBuffer.wrap(row.key).getLong() == wanted) {
                    pairs.add(Bytes.copyOf(row.value));
                }
            }
        }
        return pairs;
    }

    /** Receives the records of an image in the order of their revisions, including those that were superseded. */
    interface RecordVisitor {
        void visit(SubRevision position, EncodedKeyValue pair, boolean isPut);
    }

    void forEachRecord(RecordVisitor visitor) {
        try (BoltDatabase db = BoltDatabase.open(snapshot.path());
                Records row = new Records(db)) {
            while (row.next()) {
                visitor.visit(KeyBucketRow.revisionOf(Bytes.wrapUnsafe(row.key)), row.pair(), row.isPut());
            }
        }
    }

    /** Returns the TTL in seconds of each lease that the image knows. */
    Map<Long, Long> leaseTtls() {
        Map<Long, Long> ttls = new HashMap<>();
        rowsOf("lease", Lease.parser()).forEach(lease -> ttls.put(lease.getID(), lease.getTTL()));
        ttls.putAll(changes.leaseTtls());
        return ttls;
    }

    Accounts accounts() {
        // The version is twice the revision, plus one if authentication is enabled.
        return changes.accounts()
                .orElseGet(() -> Accounts.newBuilder()
                        .setEnabled(snapshot.accountsVersion() % 2 == 1)
                        .setRevision(snapshot.accountsVersion() / 2)
                        .addAllUsers(rowsOf("authUsers", User.parser()))
                        .addAllRoles(rowsOf("authRoles", Role.parser()))
                        .build());
    }

    private <M> List<M> rowsOf(String bucket, Parser<M> parser) {
        List<M> messages = new ArrayList<>();
        try (BoltDatabase db = BoltDatabase.open(snapshot.path())) {
            for (byte[] row : DatabaseFileReader.rows(db, bucket).values()) {
                messages.add(parser.parseFrom(row));
            }
        } catch (InvalidProtocolBufferException malformed) {
            throw new IllegalStateException("the snapshot has a damaged row in the bucket " + bucket, malformed);
        }
        return messages;
    }

    /** Returns the pairs of a range, in the order of their keys. They must fit into the heap. */
    public Collection<EncodedKeyValue> pairs(KeyRange range) {
        Map<Bytes, EncodedKeyValue> pairs = new TreeMap<>();
        try (BoltDatabase db = BoltDatabase.open(snapshot.path());
                Records row = new Records(db)) {
            while (row.next()) {
                EncodedKeyValue pair = row.pair();
                if (range.contains(pair.key())) {
                    pairs.compute(pair.key(), (key, earlier) -> row.isPut() ? pair : null);
                }
            }
        }
        return pairs.values();
    }

    /**
     * Writes a database for a new cluster, without members, alarms and history.
     *
     * <p>No client may keep its lease, because its actions after this revision are lost, such as the release of a lock.
     * So the leases that would expire during the wait are left out, with their keys. The others get new IDs, and keep
     * their keys for one more TTL.
     *
     * @param newRevision where the new cluster begins; all before it counts as compacted
     * @param newer replaces parts of this image
     * @return the number of keys
     */
    long write(Path file, long newRevision, Duration leaseWait, ChangesAfterRestorePoint newer, ProgressLine progress)
            throws IOException {
        try (BoltDatabase db = BoltDatabase.open(snapshot.path())) {
            BitSet kept = findLive(db, progress);
            LeaseRenumbering leases = new LeaseRenumbering(db);
            try (Records row = new Records(db)) {
                while (row.next()) {
                    if (kept.get(row.number)
                            && (newer.counters().containsKey(row.pair().key())
                                    || !leases.keeps(row.pair(), leaseWait))) {
                        kept.clear(row.number);
                    }
                }
            }
            Map<String, BucketRows> buckets = new TreeMap<>();
            db.buckets().forEach(bucket -> buckets.put(bucket.name(), bucket));
            byte[] compacted = KeyBucketRow.key(Event.Kind.PUT, new SubRevision(newRevision, 0))
                    .toByteArray();
            Map<String, byte[]> meta = DatabaseFileReader.rows(db, "meta");
            meta.put(StoreImport.SCHEDULED_COMPACTION, compacted);
            meta.put(StoreImport.FINISHED_COMPACTION, compacted);
            Stream.concat(
                            Stream.of(
                                    new KeptRecords(
                                            () -> new Records(db),
                                            kept,
                                            leases,
                                            recordsOf(newer.counters(), newRevision)),
                                    leases.bucket(),
                                    new InMemoryBucket("meta", meta),
                                    new InMemoryBucket("alarm", Map.of())),
                            newer.accounts().or(changes::accounts).stream().flatMap(StoreImage::buckets))
                    .forEach(bucket -> buckets.put(bucket.name(), bucket));
            DatabaseWriter.write(List.copyOf(buckets.values()), file, progress);
            return (long) kept.cardinality() + newer.counters().size();
        }
    }

    /** Returns records that create some keys in one revision. */
    private static List<KeyBucketRow> recordsOf(Map<Bytes, Long> counters, long revision) {
        List<KeyBucketRow> records = new ArrayList<>();
        counters.forEach((key, value) -> records.add(new KeyBucketRow(
                KeyBucketRow.key(Event.Kind.PUT, new SubRevision(revision, records.size())),
                EncodedKeyValue.of(
                                key,
                                Bytes.fromUtf8(value.toString()),
                                new EncodedKeyValue.Metadata(revision, revision, 1, 0))
                        .encoded())));
        return records;
    }

    /** Returns the numbers of the records that are the last put of a key which exists. */
    private BitSet findLive(BoltDatabase db, ProgressLine progress) {
        BitSet live = new BitSet();
        // A key index needs a fifth of the memory of a map. Its revision fields hold record numbers here.
        IndexEditor last = KeyIndex.EMPTY.edit();
        try (Records row = new Records(db)) {
            while (row.next()) {
                Bytes key = row.pair().key();
                IndexEntry superseded = last.get(key);
                if (superseded != null) {
                    live.clear((int) superseded.modifiedRevision());
                }
                last.put(IndexEntry.dead(key, row.number, 0));
                live.set(row.number, row.isPut());
                if (row.number % 1024 == 0) {
                    progress.show("applying the changes: " + row.number);
                }
            }
        }
        return live;
    }

    private static Stream<BucketRows> buckets(Accounts accounts) {
        return Stream.of(
                new InMemoryBucket(
                        "auth",
                        Map.of(
                                "authEnabled",
                                new byte[] {(byte) (accounts.getEnabled() ? 1 : 0)},
                                "authRevision",
                                bigEndian(accounts.getRevision()))),
                bucket(
                        "authUsers",
                        accounts.getUsersList(),
                        user -> user.getName().toByteArray()),
                bucket(
                        "authRoles",
                        accounts.getRolesList(),
                        role -> role.getName().toByteArray()));
    }

    private static <M extends Message> BucketRows bucket(String name, Collection<M> rows, Function<M, byte[]> key) {
        return new InMemoryBucket(
                name,
                rows.stream()
                        .collect(Collectors.toMap(
                                row -> new String(key.apply(row), StandardCharsets.ISO_8859_1), Message::toByteArray)));
    }

    private static byte[] bigEndian(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }

    /** Gives the leases of the keys new IDs. */
    private final class LeaseRenumbering {
        private final BoltDatabase db;
        private final Map<Long, Lease> byOldId = new HashMap<>();
        private final SecureRandom random = new SecureRandom();

        LeaseRenumbering(BoltDatabase db) {
            this.db = db;
        }

        /** Notes the lease of a pair, and returns whether it has none, or one that outlives the wait. */
        boolean keeps(EncodedKeyValue pair, Duration wait) {
            if (pair.lease() == 0 || byOldId.containsKey(pair.lease())) {
                return true;
            }
            Optional<Long> known = Optional.ofNullable(changes.leaseTtls().get(pair.lease()))
                    .or(() -> db.get("lease", bigEndian(pair.lease())).map(BackupFeed::ttlOf));
            if (known.isEmpty() && pair.modRevision() <= snapshot.revision() && revision >= snapshot.revision()) {
                // The key has outlived its lease, as after a bug of etcd, and a store treats it as having none.
                return true;
            }
            long ttl = known.orElse(UNKNOWN_TTL_SECONDS);
            if (ttl > wait.toSeconds()) {
                byOldId.put(
                        pair.lease(),
                        Lease.newBuilder()
                                .setID(random.nextLong(1, Long.MAX_VALUE))
                                .setTTL(ttl)
                                .build());
            }
            return ttl > wait.toSeconds();
        }

        EncodedKeyValue renumber(EncodedKeyValue pair) {
            Lease lease = byOldId.get(pair.lease());
            return lease == null
                    ? pair
                    : EncodedKeyValue.of(
                            pair.key(),
                            pair.value(),
                            new EncodedKeyValue.Metadata(
                                    pair.createRevision(), pair.modRevision(), pair.version(), lease.getID()));
        }

        BucketRows bucket() {
            return StoreImage.bucket("lease", byOldId.values(), lease -> bigEndian(lease.getID()));
        }
    }

    /** The bucket {@code key} of the new database. */
    private record KeptRecords(Supplier<Records> all, BitSet kept, LeaseRenumbering leases, List<KeyBucketRow> appended)
            implements BucketRows {
        @Override
        public String name() {
            return "key";
        }

        @Override
        public BucketCursor rows() {
            Records row = all.get();
            Iterator<KeyBucketRow> last = appended.iterator();
            return new BucketCursor() {
                private @Nullable KeyBucketRow added;

                @Override
                public boolean next() {
                    while (added == null && row.next()) {
                        if (kept.get(row.number)) {
                            return true;
                        }
                    }
                    if (!last.hasNext()) {
                        return false;
                    }
                    added = last.next();
                    return true;
                }

                @Override
                public byte[] key() {
                    return added == null ? row.key : added.key().toByteArray();
                }

                @Override
                public byte[] value() {
                    return (added == null ? leases.renumber(row.pair()).encoded() : added.value()).toByteArray();
                }

                @Override
                public void close() {
                    row.close();
                }
            };
        }
    }

    /** Reads the records of the snapshot and of the changes, up to the revision, and numbers them. */
    private final class Records implements AutoCloseable {
        private final BucketCursor ofSnapshot;
        private @Nullable InputStream ofChanges;
        private byte[] key = {};
        private byte[] value = {};
        private int number = -1;

        Records(BoltDatabase db) {
            this.ofSnapshot = SnapshotFile.records(db).rows();
        }

        boolean next() {
            try {
                // etcdutl leaves a record without content where it has raised the revision.
                do {
                    if (!read()) {
                        return false;
                    }
                } while (value.length == 0);
                number++;
                return ByteBuffer.wrap(key).getLong() <= revision;
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        }

        private boolean read() throws IOException {
            if (ofChanges == null) {
                if (ofSnapshot.next()) {
                    key = ofSnapshot.key();
                    value = ofSnapshot.value();
                    return true;
                }
                ofChanges = changes.records();
            }
            HistoryRecord row = HistoryRecord.parseDelimitedFrom(ofChanges);
            if (row != null) {
                key = row.getKey().toByteArray();
                value = row.getValue().toByteArray();
            }
            return row != null;
        }

        EncodedKeyValue pair() {
            return EncodedKeyValue.decode(Bytes.wrapUnsafe(value));
        }

        boolean isPut() {
            return new KeyBucketRow(Bytes.wrapUnsafe(key), Bytes.EMPTY).kind() == Event.Kind.PUT;
        }

        @Override
        public void close() {
            ofSnapshot.close();
            try {
                if (ofChanges != null) {
                    ofChanges.close();
                }
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        }
    }
}
