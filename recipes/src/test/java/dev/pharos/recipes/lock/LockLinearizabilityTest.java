package dev.pharos.recipes.lock;

import dev.pharos.client.Client;
import dev.pharos.recipes.LinearizabilityRun;
import dev.pharos.recipes.LinearizabilityRun.ClientOperations;
import dev.pharos.recipes.session.Session;
import dev.pharos.testkit.history.RecordedOperation;
import dev.pharos.testkit.linearizability.SequentialModel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
@Tag("core")
final class LockLinearizabilityTest {
    private static final Duration LONG = Duration.ofSeconds(200);

    @Test
    void a_lock_is_linearizable_during_leader_changes(@TempDir Path folder) throws Exception {
        LinearizabilityRun.check(folder, new LockModel(), LockOperations::new);
    }

    /** Clients are numbered from 1: the number acquires the lock, and its negative releases it. */
    private static final class LockModel implements SequentialModel<Integer, Integer, Boolean> {
        private static final int FREE = 0;

        @Override
        public Integer initial() {
            return FREE;
        }

        @Override
        public List<Integer> step(Integer holder, Integer operation, Boolean done) {
            return stepUnknown(holder, operation);
        }

        @Override
        public List<Integer> stepUnknown(Integer holder, Integer operation) {
            if (operation > 0) {
                return holder == FREE ? List.of(operation) : List.of();
            }
            return holder == -operation ? List.of(FREE) : List.of();
        }

        @Override
        public boolean isReadOnly(Integer operation, Boolean done) {
            return false;
        }
    }

    private static final class LockOperations implements ClientOperations<Integer, Boolean> {
        private final int number;
        private final Session session;
        private final DistributedLock lock;

        LockOperations(int number, Client client) {
            this.number = number;
            this.session = Session.open(client, Duration.ofSeconds(60));
            this.lock = DistributedLock.of(session, "one");
        }

        @Override
        public List<RecordedOperation<Integer, Boolean>> run(int round) throws InterruptedException {
            long acquireStart = System.nanoTime();
            LockHandle handle = lock.acquire(LONG);
            RecordedOperation<Integer, Boolean> acquired =
                    RecordedOperation.completed(number, number, acquireStart, System.nanoTime(), true);
            long releaseStart = System.nanoTime();
            handle.closeAsync().join();
            return List.of(
                    acquired, RecordedOperation.completed(number, -number, releaseStart, System.nanoTime(), true));
        }

        @Override
        public void close() {
            session.close();
        }
    }
}
