package dev.pharos.benchmarks.recipes;

import dev.pharos.benchmarks.cluster.MemberProcess;
import dev.pharos.benchmarks.load.Latencies;
import dev.pharos.benchmarks.load.LoadException;
import dev.pharos.benchmarks.load.ProcessUsage;
import dev.pharos.benchmarks.recipes.Service.Program;
import dev.pharos.benchmarks.recipes.Service.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.ObjDoubleConsumer;
import java.util.stream.Stream;

/** The loads, which are the same for each service. Each thread makes one request at a time. */
final class RecipeLoads implements AutoCloseable {
    private static final int MAX_BACKLOG = 100;
    private static final int FOLLOWERS = 50;
    private static final int STANDING_INSTANCES = 10;
    private static final long TIMEOUT_SECONDS = 60;
    private static final long PAUSE_MILLIS = 50;

    private final Service service;
    private final long seconds;
    private final ObjDoubleConsumer<String> results;
    private final List<Program> programs = new ArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();

    RecipeLoads(Service service, long seconds, ObjDoubleConsumer<String> results) {
        this.service = service;
        this.seconds = seconds;
        this.results = results;
    }

    private Program program(int number) throws InterruptedException {
        while (programs.size() <= number) {
            programs.add(service.connect());
        }
        return programs.get(number);
    }

    /** Runs threads on up to ten connections, which divide some locks among them. Fails if a lock has two holders. */
    void locks(String row, int threadCount, int lockCount) throws Exception {
        List<AtomicBoolean> held =
                Stream.generate(AtomicBoolean::new).limit(lockCount).toList();
        List<Step> steps = new ArrayList<>();
        for (int number = 0; number < threadCount; number++) {
            AtomicBoolean isHeld = held.get(number % lockCount);
            steps.add(program(number % (lockCount == 1 ? 10 : 8)).lock("locks/" + number % lockCount, () -> {
                if (isHeld.getAndSet(true)) {
                    throw new LoadException("a lock has two holders", null);
                }
                isHeld.set(false);
            }));
        }
        repeat(row, steps);
    }

    /** A request that locks its own order, which no earlier request has locked. */
    void newNames() throws Exception {
        Program program = program(0);
        repeat(
                "a new name each time, 1 contender",
                List.of(() ->
                        program.lock("locks/" + UUID.randomUUID(), () -> {}).run()));
    }

    void guardedWrites() throws Exception {
        repeat("acquire, write, release, 1 contender", List.of(program(0).writeUnderLock("locks/written")));
    }

    void counter() throws Exception {
        List<Step> steps = new ArrayList<>();
        for (int number = 0; number < 8; number++) {
            steps.add(program(number).increment("counter"));
        }
        repeat("one counter, 8 programs", steps);
    }

    /** Producers wait while there is a backlog, so this is the rate of the workers, too. */
    void queue() throws Exception {
        Semaphore room = new Semaphore(MAX_BACKLOG);
        List<Step> steps = new ArrayList<>();
        for (int number = 0; number < 4; number++) {
            Step add = program(number).produce("queue");
            steps.add(() -> {
                acquire(room, 1);
                add.run();
            });
        }
        for (int number = 4; number < 12; number++) {
            program(number).consume("queue", room::release);
        }
        repeat("queue, 4 producers, 8 workers", steps);
        acquire(room, MAX_BACKLOG);
    }

    private static void acquire(Semaphore room, int items) throws InterruptedException {
        if (!room.tryAcquire(items, TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
            throw new LoadException("the workers take no items", null);
        }
    }

    /** Repeats each step on a thread of its own. Reports the rate, and the processor time of a step on both sides. */
    private void repeat(String row, List<Step> steps) throws Exception {
        LongAdder count = new LongAdder();
        double serverSeconds = serverSeconds();
        double clientSeconds = clientSeconds();
        long began = System.nanoTime();
        long end = began + TimeUnit.SECONDS.toNanos(seconds);
        List<Callable<Boolean>> loops = steps.stream()
                .<Callable<Boolean>>map(step -> () -> {
                    while (System.nanoTime() - end < 0) {
                        step.run();
                        count.increment();
                    }
                    return true;
                })
                .toList();
        for (Future<Boolean> loop : threads.invokeAll(loops)) {
            loop.get();
        }
        results.accept(row + ": per second", count.sum() * 1e9 / (System.nanoTime() - began));
        results.accept(row + ": us of the servers", (serverSeconds() - serverSeconds) * 1e6 / count.sum());
        results.accept(row + ": us of the clients", (clientSeconds() - clientSeconds) * 1e6 / count.sum());
    }

    private double serverSeconds() {
        return service.members().stream().mapToDouble(MemberProcess::cpuSeconds).sum();
    }

    private static double clientSeconds() {
        return ProcessUsage.of(ProcessHandle.current().pid()).cpuSeconds();
    }

    /** A follower has seen this number of instances. */
    private record Sighting(int instances, long nanos) {}

    /** Measures from the call that registers or deregisters an instance until each follower knows. */
    void discovery() throws Exception {
        List<BlockingQueue<Sighting>> followers = new ArrayList<>();
        for (int number = 1; number <= FOLLOWERS; number++) {
            BlockingQueue<Sighting> seen = new LinkedBlockingQueue<>();
            program(number).follow("orders", instances -> seen.add(new Sighting(instances, System.nanoTime())));
            followers.add(seen);
        }
        List<Step> leavings = new ArrayList<>();
        for (int number = 0; number < STANDING_INSTANCES; number++) {
            leavings.add(program(0).register("orders", "standing-" + number));
        }
        await(followers, STANDING_INSTANCES, 0, new Latencies());
        Latencies arrivals = new Latencies();
        Latencies departures = new Latencies();
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        for (int round = 0; System.nanoTime() - end < 0; round++) {
            long began = pause(followers);
            Step leave = program(0).register("orders", "new-" + round);
            await(followers, STANDING_INSTANCES + 1, began, arrivals);
            began = pause(followers);
            leave.run();
            await(followers, STANDING_INSTANCES, began, departures);
        }
        results.accept("an arrival reaches 50 followers: median ms", arrivals.percentile(0.5) / 1e6);
        results.accept("a departure reaches them: median ms", departures.percentile(0.5) / 1e6);
        for (Step leave : leavings) {
            leave.run();
        }
    }

    /** Lets the last change settle, and returns the time. */
    private static long pause(List<BlockingQueue<Sighting>> followers) throws InterruptedException {
        Thread.sleep(PAUSE_MILLIS);
        followers.forEach(BlockingQueue::clear);
        return System.nanoTime();
    }

    private static void await(List<BlockingQueue<Sighting>> followers, int instances, long began, Latencies times)
            throws InterruptedException {
        for (BlockingQueue<Sighting> seen : followers) {
            Sighting next;
            do {
                next = seen.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
                if (next == null) {
                    throw new LoadException("a follower has not seen " + instances + " instances", null);
                }
            } while (next.instances() != instances);
            times.record(next.nanos() - began);
        }
    }

    /**
     * Ends the leader, and measures for six programs how long it takes until their next write is acknowledged.
     *
     * @param isSilent whether the leader is frozen, so that its connections stay open
     */
    void failover(long kills, boolean isSilent) throws Exception {
        Latencies pauses = new Latencies();
        for (int kill = 0; kill < kills; kill++) {
            MemberProcess leader = service.awaitLeader();
            List<Callable<Long>> writes = new ArrayList<>();
            for (int number = 0; number < 6; number++) {
                Program program = program(number);
                writeWithRetries(program);
                writes.add(() -> writeWithRetries(program));
            }
            long began = System.nanoTime();
            if (isSilent) {
                leader.freeze();
            } else {
                leader.kill();
            }
            for (Future<Long> written : threads.invokeAll(writes)) {
                pauses.record(written.get() - began);
            }
            if (isSilent) {
                leader.kill();
            }
            leader.start();
            service.awaitLeader();
            TimeUnit.SECONDS.sleep(seconds);
        }
        String row = "the leader is " + (isSilent ? "frozen" : "killed") + ", a client's pause: ";
        results.accept(row + "median ms", pauses.percentile(0.5) / 1e6);
        results.accept(row + "longest ms", pauses.max() / 1e6);
    }

    /** Returns the time of the acknowledgement. */
    private static long writeWithRetries(Program program) throws Exception {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        while (true) {
            try {
                program.write();
                return System.nanoTime();
            } catch (RuntimeException unknownOutcome) {
                if (System.nanoTime() - deadline > 0) {
                    throw unknownOutcome;
                }
            }
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
        programs.parallelStream().forEach(Program::close);
    }
}
