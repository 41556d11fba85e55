package dev.pharos.recipes.faults;

import dev.pharos.client.model.CallFailedException;
import dev.pharos.recipes.barrier.DistributedBarrier;
import java.time.Duration;

/** Checks that programs that wait at a barrier continue after its holder releases it or dies. */
final class BarrierWorkload implements Workload {
    private static final Duration LONG = Duration.ofMinutes(1);

    @Override
    public WorkloadTask createTask(TestProgram program) {
        DistributedBarrier barrier = DistributedBarrier.of(program.client(), "gate");
        return random -> {
            if (random.nextBoolean()) {
                if (!barrier.waitOnBarrier(LONG)) {
                    throw new AssertionError("nobody released the barrier");
                }
                return true;
            }
            try {
                barrier.setBarrier(program.session());
            } finally {
                release(barrier);
            }
            return true;
        };
    }

    private static void release(DistributedBarrier barrier) {
        while (!Thread.currentThread().isInterrupted()) {
            try {
                barrier.removeBarrier();
                return;
            } catch (CallFailedException unavailable) {
                // Retries, because no other program releases the barrier.
            }
        }
    }

    @Override
    public void check(StoreHistory chronicle) {
        // The tasks check everything themselves.
    }
}
