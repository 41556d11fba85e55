package dev.pharos.recipes.atomic;

import dev.pharos.client.model.CallOutcomeUnknownException;
import dev.pharos.recipes.LinearizabilityRun;
import dev.pharos.testkit.history.RecordedOperation;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
@Tag("long")
@Tag("core")
final class CounterLinearizabilityTest {
    @Test
    void a_counter_is_linearizable_during_leader_changes(@TempDir Path folder) throws Exception {
        LinearizabilityRun.check(folder, new CounterModel(), (number, client) -> {
            DistributedAtomicLong counter = DistributedAtomicLong.of(client, "counter");
            return round -> List.of(count(counter, number, round % 4 == 0 ? 0 : number));
        });
    }

    private static RecordedOperation<Long, Long> count(DistributedAtomicLong counter, int number, long added) {
        long start = System.nanoTime();
        try {
            long result = added == 0 ? counter.get() : counter.add(added);
            return RecordedOperation.completed(number, added, start, System.nanoTime(), result);
        } catch (CallOutcomeUnknownException lost) {
            return RecordedOperation.unknown(number, added, start);
        }
    }
}
