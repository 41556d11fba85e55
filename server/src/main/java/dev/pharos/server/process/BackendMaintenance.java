package dev.pharos.server.process;

import dev.pharos.kvstore.activestore.ActiveStore;
import dev.pharos.kvstore.backend.BackendClosedException;
import dev.pharos.kvstore.backup.Backup;
import dev.pharos.kvstore.failpoint.Failpoint;
import dev.pharos.kvstore.operations.StoreMaintenance;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Hashes and defragments the current backend, which changes when a snapshot is installed. Thread-safe. */
final class BackendMaintenance implements StoreMaintenance {
    private final ActiveStore store;
    private final AtomicReference<@Nullable CompletableFuture<Void>> rewriting = new AtomicReference<>();

    BackendMaintenance(ActiveStore store) {
        this.store = store;
    }

    @Override
    public int hash() {
        return Backup.hash(store.backend());
    }

    @Override
    public CompletionStage<Void> defragment() {
        CompletableFuture<Void> own = new CompletableFuture<>();
        CompletableFuture<Void> running = rewriting.compareAndExchange(null, own);
        if (running != null) {
            return running;
        }
        Thread thread = new Thread(() -> compactBackend(own), "rewrite-files");
        thread.setDaemon(true);
        thread.start();
        return own;
    }

    /** Reads and writes continue during the defragmentation; closing the backend ends it. */
    private void compactBackend(CompletableFuture<Void> done) {
        try {
            Failpoint.DEFRAG_BEFORE_COPY.hit();
            store.backend().compactFully();
        } catch (BackendClosedException stopping) {
            // The server is closing. The next start uses the files as they are.
            return;
        } catch (RuntimeException failure) {
            store.failed(failure);
        } finally {
            rewriting.set(null);
            done.complete(null);
        }
    }
}
