package dev.pharos.recipes.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.client.lease.KeepAliveLease;
import dev.pharos.client.model.KeyValue;
import dev.pharos.recipes.barrier.DistributedDoubleBarrier;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Checks that no participant enters a double barrier without a full group, and that all leave it. */
final class DoubleBarrierWorkload implements Workload {
    private static final int SIZE = 2;
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final Duration LONG = Duration.ofMinutes(1);

    /**
     * The participants that entered, by the revision at which the barrier opened: their leases, in hexadecimal digits.
     */
    private final Map<Long, Set<String>> inside = new ConcurrentHashMap<>();

    @Override
    public WorkloadTask createTask(TestProgram program) {
        return random -> {
            DistributedDoubleBarrier barrier = DistributedDoubleBarrier.of(program.session(), "step", SIZE);
            KeepAliveLease lease = program.session().lease();
            if (!barrier.enter(TIMEOUT)) {
                return false;
            }
            try {
                recordEntry(program, lease);
            } finally {
                // If the read fails, the other participant must not wait for this one as long as its lease lives.
                assertThat(barrier.leave(LONG)).as("all participants leave").isTrue();
            }
            return true;
        };
    }

    private void recordEntry(TestProgram program, KeepAliveLease lease) {
        Optional<KeyValue> ready = program.client().kv().get("step/ready");
        if (!lease.remaining().isZero()) {
            assertThat(ready)
                    .as("the barrier is open while a participant is inside")
                    .isPresent();
            inside.computeIfAbsent(ready.get().modRevision(), revision -> ConcurrentHashMap.newKeySet())
                    .add(Long.toHexString(lease.id()));
        }
    }

    @Override
    public void check(StoreHistory chronicle) {
        Set<String> fullGroup = new HashSet<>();
        chronicle.replay("step/", (revision, before, after) -> {
            Set<String> present = new HashSet<>();
            after.keySet().stream()
                    .filter(key -> key.startsWith("step/waiters/"))
                    .forEach(key -> present.add(key.substring("step/waiters/".length(), key.indexOf('.'))));
            if (present.size() >= SIZE) {
                fullGroup.addAll(present);
            }
            fullGroup.retainAll(present);
            if (after.containsKey("step/ready") && !before.containsKey("step/ready")) {
                Set<String> entered = inside.getOrDefault(revision, Set.of());
                assertThat(entered).as("inside at revision %s", revision).hasSizeLessThanOrEqualTo(SIZE);
                assertThat(fullGroup)
                        .as("were in a full group at revision %s", revision)
                        .containsAll(entered);
            }
        });
    }
}
