package dev.pharos.kvstore.backup;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.pharos.kvstore.apply.AppliedStateReader;
import dev.pharos.kvstore.auth.AuthState;
import dev.pharos.kvstore.backend.BackendCursor;
import dev.pharos.kvstore.backend.ColumnFamily;
import dev.pharos.kvstore.backend.RowReader;
import dev.pharos.kvstore.model.Event.SubRevision;
import dev.pharos.kvstore.mvcc.HistoryRow;
import dev.pharos.kvstore.mvcc.KeyBucketRow;
import dev.pharos.kvstore.mvcc.MetaRow;
import dev.pharos.wire.proto.pharospb.Accounts;
import dev.pharos.wire.proto.pharospb.BackupPosition;
import dev.pharos.wire.proto.pharospb.Changes;
import dev.pharos.wire.proto.pharospb.HistoryRecord;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.zip.CRC32C;

/** Reads the changes after a position, for a continuous backup. Not thread-safe. */
public final class BackupFeed {
    private static final int PAGE_BYTES = 1 << 20;

    /** The memory for a record besides its key and value. */
    private static final int RECORD_BYTES = 100;

    private final RowReader rows;
    private final AuthHistory accounts;
    private final BackupPosition present;

    /** @param rows a snapshot of a store that has all acknowledged changes */
    public BackupFeed(RowReader rows, long clusterId, AuthHistory accounts) {
        this.accounts = accounts;
        this.rows = rows;
        long revision = MetaRow.REVISION.get(rows, 1);
        this.present = BackupPosition.newBuilder()
                .setClusterId(clusterId)
                .setRevision(revision)
                .setChecksum(checksum(revision))
                .setAppliedIndex(
                        new AppliedStateReader(rows).applied().applied().index())
                .setAccountsVersion(AuthHistory.version(name -> rows.get(ColumnFamily.AUTH, name)))
                .build();
    }

    private int checksum(long revision) {
        byte[] key = HistoryRow.key(revision, 0);
        byte[] value = rows.get(ColumnFamily.HISTORY, key);
        CRC32C crc = new CRC32C();
        if (value != null) {
            crc.update(HistoryRow.parse(key, value).pair().toByteArray());
        }
        return (int) crc.getValue();
    }

    /** Returns where a new backup begins. */
    public Changes.Builder start() {
        return Changes.newBuilder().setFrom(present).setTo(present);
    }

    /**
     * Returns a page of changes. The page ends at a change of the users or roles, and then carries the time of that
     * change. It may also end within a revision, because one revision can delete millions of keys.
     */
    public Changes.Builder readAfter(BackupPosition from) {
        Optional<String> otherHistory = findDivergence(from);
        if (otherHistory.isPresent()) {
            return start().setDiscontinuity(otherHistory.get()).setOtherHistory(true);
        }
        if (from.getRevision() < MetaRow.SCHEDULED_COMPACTION.get(rows, 0)) {
            return start().setDiscontinuity(
                            "the changes after revision " + from.getRevision() + " have been compacted");
        }
        Changes.Builder changes = Changes.newBuilder().setFrom(from);
        Optional<AuthHistory.Change> change = accounts.next(from.getAccountsVersion(), present.getAccountsVersion())
                .filter(next -> next.revision() >= from.getRevision() + Math.min(1, from.getSub()));
        changes.setAccountsUnsure(present.getAccountsVersion() != from.getAccountsVersion()
                && change.filter(next -> next.follows() <= from.getAccountsVersion())
                        .isEmpty());
        long through = change.map(AuthHistory.Change::revision).orElse(present.getRevision());
        Optional<SubRevision> rest = addRecords(changes, through);
        if (rest.isPresent()) {
            return changes.setMore(true)
                    .setTo(at(rest.get().revision() - 1, from.getAccountsVersion())
                            .setSub(rest.get().sub()));
        }
        if (change.isPresent()) {
            AuthState state = change.get().state();
            return changes.setMore(true)
                    .setAccounts(toMessage(state))
                    .setTo(at(through, AuthHistory.version(state))
                            .setMillis(change.get().millis()));
        }
        if (present.getAccountsVersion() != from.getAccountsVersion()) {
            changes.setAccounts(toMessage(new AppliedStateReader(rows).auth()));
        }
        return changes.setTo(present);
    }

    /** Adds the records up to a revision. Returns the first record that does not fit into the page. */
    private Optional<SubRevision> addRecords(Changes.Builder changes, long through) {
        long bytes = 0;
        try (BackendCursor history = rows.scan(ColumnFamily.HISTORY, HistoryRow.key(through + 1, 0))) {
            BackupPosition from = changes.getFrom();
            boolean onRow = history.seek(HistoryRow.key(from.getRevision() + 1, from.getSub()));
            for (; onRow; onRow = history.next()) {
                HistoryRow row = HistoryRow.parse(history.key(), history.value());
                if (bytes >= PAGE_BYTES) {
                    return Optional.of(row.revision());
                }
                add(row, changes);
                bytes += RECORD_BYTES + row.pair().length();
            }
        }
        return Optional.empty();
    }

    private Optional<String> findDivergence(BackupPosition from) {
        if (from.getClusterId() != present.getClusterId()) {
            return Optional.of("the cluster ID has changed");
        }
        int checksum = checksum(from.getRevision());
        if (from.getRevision() > present.getRevision()
                || from.getAppliedIndex() > present.getAppliedIndex()
                || from.getAccountsVersion() > present.getAccountsVersion()
                || (checksum != 0 && from.getChecksum() != 0 && checksum != from.getChecksum())) {
            return Optional.of("the cluster was rolled back to an earlier state");
        }
        return Optional.empty();
    }

    private BackupPosition.Builder at(long revision, long accountsVersion) {
        return present.toBuilder()
                .setRevision(revision)
                .setChecksum(checksum(revision))
                .setAccountsVersion(accountsVersion);
    }

    private void add(HistoryRow row, Changes.Builder changes) {
        KeyBucketRow stored = row.toStorage();
        changes.addRecords(HistoryRecord.newBuilder()
                .setKey(stored.key().toByteString())
                .setValue(stored.value().toByteString()));
        long id = row.isPut() ? row.kv().lease() : 0;
        byte[] lease = id == 0 || changes.containsLeaseTtls(id)
                ? null
                : rows.get(
                        ColumnFamily.LEASE,
                        ByteBuffer.allocate(Long.BYTES).putLong(id).array());
        if (lease != null) {
            changes.putLeaseTtls(id, ttlOf(lease));
        }
    }

    /** Returns the seconds that were granted to the lease in a row of the bucket {@code lease}. */
    public static long ttlOf(byte[] row) {
        try {
            return dev.pharos.wire.proto.leasepb.Lease.parseFrom(row).getTTL();
        } catch (InvalidProtocolBufferException damaged) {
            throw new IllegalStateException("a stored lease is damaged and cannot be parsed", damaged);
        }
    }

    private static Accounts toMessage(AuthState state) {
        return Accounts.newBuilder()
                .setEnabled(state.isEnabled())
                .setRevision(state.revision())
                .addAllUsers(state.userNames().stream().map(state::user).toList())
                .addAllRoles(state.roleNames().stream().map(state::role).toList())
                .build();
    }
}
