package dev.pharos.recovery.backup;

import dev.pharos.kvstore.model.Event.SubRevision;
import dev.pharos.kvstore.mvcc.KeyBucketRow;
import dev.pharos.wire.proto.pharospb.Accounts;
import dev.pharos.wire.proto.pharospb.BackupPosition;
import dev.pharos.wire.proto.pharospb.Changes;
import dev.pharos.wire.proto.pharospb.HistoryRecord;
import dev.pharos.wire.value.Bytes;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The changes after a snapshot, as far as they have been read. The records are in a temporary file. One thread. */
final class ChangeLog implements AutoCloseable {
    private final Path file;
    private final OutputStream out;
    private final Map<Long, Long> leaseTtls = new HashMap<>();
    private Optional<Accounts> accounts = Optional.empty();
    private long accountsVersion;

    /** The first record that isn't there yet. */
    private SubRevision next;

    ChangeLog(SnapshotFile snapshot, Path file) throws IOException {
        this.file = file;
        this.out = new BufferedOutputStream(Files.newOutputStream(file));
        this.accountsVersion = snapshot.accountsVersion();
        this.next = new SubRevision(snapshot.revision() + 1, 0);
    }

    private static SubRevision after(BackupPosition position) {
        return new SubRevision(position.getRevision() + 1, position.getSub());
    }

    /** Returns whether nothing is missing before these changes. */
    boolean reaches(Changes changes) {
        return after(changes.getFrom()).compareTo(next) <= 0
                && changes.getFrom().getAccountsVersion() <= accountsVersion;
    }

    /** Adds the records that are new. */
    void addRecords(Changes changes) throws IOException {
        for (HistoryRecord row : changes.getRecordsList()) {
            if (KeyBucketRow.revisionOf(Bytes.fromByteString(row.getKey())).compareTo(next) >= 0) {
                row.writeDelimitedTo(out);
            }
        }
        leaseTtls.putAll(changes.getLeaseTtlsMap());
        next = Collections.max(List.of(next, after(changes.getTo())));
    }

    void addAccounts(Changes changes) {
        if (changes.getTo().getAccountsVersion() > accountsVersion) {
            accountsVersion = changes.getTo().getAccountsVersion();
            accounts = Optional.of(changes.getAccounts());
        }
    }

    /** Returns the last complete revision. */
    long revision() {
        return next.revision() - 1;
    }

    long accountsVersion() {
        return accountsVersion;
    }

    Map<Long, Long> leaseTtls() {
        return leaseTtls;
    }

    /** Returns the users and roles if they differ from the snapshot's. */
    Optional<Accounts> accounts() {
        return accounts;
    }

    /** Opens the records, each with its length. Close this log first. */
    InputStream records() throws IOException {
        return new BufferedInputStream(Files.newInputStream(file), 1 << 16);
    }

    @Override
    public void close() throws IOException {
        out.close();
    }
}
