package dev.pharos.recovery.datadir;

import dev.pharos.kvstore.backend.Backend;
import dev.pharos.kvstore.backend.Backend.BackendOptions;
import dev.pharos.kvstore.backend.BackendException;
import dev.pharos.kvstore.backend.RowBatch;
import dev.pharos.kvstore.mvcc.MetaRow;
import dev.pharos.recovery.datadir.ToolLog.Fields;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.text.EtcdNumberFormat;
import dev.pharos.runtime.text.FileErrorText;
import dev.pharos.runtime.text.ProgressLine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Defragments the storage of a stopped member, which frees unused disk space. */
public final class OfflineDefragmentation {
    private static final String CALLER = "backend/defrag";

    private OfflineDefragmentation() {}

    /**
     * Defragments the data directory.
     *
     * @throws ExitException if that fails; the data is unchanged
     */
    public static void run(Path dataDir, ToolLog log, ProgressLine progress) {
        try {
            MemberDataDir member = MemberDataDir.at(dataDir);
            member.runLocked(() -> defragment(member, log, progress));
        } catch (ExitException failure) {
            throw failed(dataDir, failure.text());
        } catch (IOException failure) {
            throw failed(dataDir, FileErrorText.of(failure));
        } catch (UncheckedIOException failure) {
            throw failed(dataDir, FileErrorText.of(failure));
        } catch (BackendException failure) {
            throw failed(dataDir, String.valueOf(failure.getMessage()));
        }
    }

    private static ExitException failed(Path dataDir, String reason) {
        return ExitException.error("Failed to defragment etcd data[" + dataDir + "] (" + reason + ")");
    }

    private static void defragment(MemberDataDir member, ToolLog log, ProgressLine progress) throws IOException {
        Path storage = member.owner() == MemberDataDir.Owner.PHAROS ? member.store() : member.database();
        long before = bytes(storage);
        log.info(CALLER, "defragmenting", sizes(storage, before));
        switch (member.owner()) {
            case PHAROS -> rewriteStore(storage);
            case ETCD -> DatabaseWriter.rewrite(storage, db -> List.copyOf(db.buckets()), progress);
        }
        long after = bytes(storage);
        log.info(
                CALLER,
                "finished defragmenting directory",
                sizes(storage, after).with("current-db-size-bytes-diff", after - before));
    }

    private static Fields sizes(Path storage, long bytes) {
        return new Fields()
                .with("path", storage)
                .with("current-db-size-bytes", bytes)
                .with("current-db-size", EtcdNumberFormat.size(bytes));
    }

    /** Also resets the high-water mark from which a member computes its reported size. */
    private static void rewriteStore(Path store) {
        try (Backend backend = Backend.open(store, BackendOptions.defaults())) {
            backend.compactFully();
            RowBatch batch = backend.newBatch();
            MetaRow.BYTES_HIGH_WATER.put(
                    batch, MetaRow.BYTES_WRITTEN.get(backend, 0) - MetaRow.BYTES_REMOVED.get(backend, 0));
            backend.write(batch);
            backend.flush();
        }
    }

    private static long bytes(Path storage) throws IOException {
        if (!Files.isDirectory(storage)) {
            return Files.size(storage);
        }
        long sum = 0;
        for (String name : UnfinishedFiles.names(storage)) {
            sum += Files.size(storage.resolve(name));
        }
        return sum;
    }
}
