package dev.pharos.recipes.queue;

import dev.pharos.client.Client;
import dev.pharos.recipes.LinearizabilityRun;
import dev.pharos.recipes.LinearizabilityRun.ClientOperations;
import dev.pharos.recipes.session.Session;
import dev.pharos.testkit.history.RecordedOperation;
import dev.pharos.testkit.linearizability.SequentialModel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
@Tag("long")
@Tag("core")
final class QueueLinearizabilityTest {
    private static final Duration LONG = Duration.ofSeconds(200);
    private static final String TAKE = "take";
    private static final String ADDED = "added";

    /** While the outcome of a claim is unknown, its item is reserved, and other consumers take later items. */
    private static final String TAKE_ANY = "take any";

    @Test
    void a_queue_is_linearizable_during_leader_changes(@TempDir Path folder) throws Exception {
        LinearizabilityRun.check(
                folder, new QueueModel(), QueueOperations::new, input -> input.equals(TAKE) ? TAKE_ANY : input);
    }

    /** Sequential model of a queue: the input is added, unless it is {@link #TAKE}; the output is the item taken. */
    private static final class QueueModel implements SequentialModel<List<String>, String, String> {
        @Override
        public List<String> initial() {
            return List.of();
        }

        @Override
        public List<List<String>> step(List<String> items, String input, String output) {
            if (input.equals(TAKE_ANY)) {
                List<String> rest = new ArrayList<>(items);
                return rest.remove(output) ? List.of(List.copyOf(rest)) : List.of();
            }
            boolean isPossible =
                    !input.equals(TAKE) || (!items.isEmpty() && items.get(0).equals(output));
            return isPossible ? stepUnknown(items, input) : List.of();
        }

        @Override
        public List<List<String>> stepUnknown(List<String> items, String input) {
            if (input.equals(TAKE)) {
                return items.isEmpty() ? List.of() : List.of(List.copyOf(items.subList(1, items.size())));
            }
            List<String> more = new ArrayList<>(items);
            more.add(input);
            return List.of(List.copyOf(more));
        }

        @Override
        public boolean isReadOnly(String input, String output) {
            return false;
        }
    }

    private static final class QueueOperations implements ClientOperations<String, String> {
        private final int number;
        private final Session session;
        private final WorkQueue queue;

        QueueOperations(int number, Client client) {
            this.number = number;
            this.session = Session.open(client, Duration.ofSeconds(60));
            this.queue = WorkQueue.of(session, "work");
        }

        @Override
        public List<RecordedOperation<String, String>> run(int round) throws InterruptedException {
            String item = number + "-" + round;
            long addStart = System.nanoTime();
            queue.addAsync(QueueItem.of(item), LONG).join();
            RecordedOperation<String, String> added =
                    RecordedOperation.completed(number, item, addStart, System.nanoTime(), ADDED);
            long takeStart = System.nanoTime();
            ClaimedItem claim = queue.poll(LONG).orElseThrow();
            RecordedOperation<String, String> taken = RecordedOperation.completed(
                    number, TAKE, takeStart, System.nanoTime(), claim.value().toUtf8());
            claim.ackAsync().join();
            return List.of(added, taken);
        }

        @Override
        public void close() {
            queue.close();
            session.close();
        }
    }
}
