package dev.pharos.recipes.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.client.kv.Kv;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.recipes.lock.DistributedLock;
import dev.pharos.recipes.lock.LockHandle;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;

/**
 * Increments a number with a plain read and a guarded write, in each way that a holder can write. A write that is
 * applied after the next holder has read the number would repeat a value.
 */
final class MutexWorkload implements Workload {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final String NUMBER = "mutex/number";
    private static final int HOLDS_PER_ROUND = 5;

    @Override
    public WorkloadTask createTask(TestProgram program) {
        DistributedLock lock = DistributedLock.of(program.session(), "mutex/lock");
        return random -> {
            for (int hold = 0; hold < HOLDS_PER_ROUND; hold++) {
                Optional<LockHandle> acquired = lock.tryAcquire(TIMEOUT);
                if (acquired.isEmpty()) {
                    return false;
                }
                try (LockHandle handle = acquired.get()) {
                    increment(program.client().kv(), handle, random);
                }
            }
            return true;
        };
    }

    private static void increment(Kv kv, LockHandle handle, Random random) {
        long number = kv.get(NUMBER)
                .map(pair -> Long.parseLong(pair.value().toUtf8()))
                .orElse(0L);
        Put next = Put.of(NUMBER, Long.toString(number + 1));
        // The last two do not wait for their response.
        switch (random.nextInt(4)) {
            case 0 -> handle.commit(Txn.of(next));
            case 1 -> handle.commitAndRelease(Txn.of(next));
            case 2 -> {
                CompletableFuture<?> unused = handle.commitAsync(Txn.of(next));
            }
            default -> {
                CompletableFuture<?> unused =
                        kv.async().commit(Txn.when(handle.guard()).then(next));
            }
        }
    }

    @Override
    public void check(StoreHistory chronicle) {
        List<Long> numbers = new ArrayList<>();
        chronicle.replay(
                NUMBER,
                (revision, before, after) ->
                        numbers.add(Long.parseLong(after.get(NUMBER).value().toUtf8())));
        assertThat(numbers)
                .isNotEmpty()
                .isEqualTo(LongStream.rangeClosed(1, numbers.size()).boxed().toList());
    }
}
