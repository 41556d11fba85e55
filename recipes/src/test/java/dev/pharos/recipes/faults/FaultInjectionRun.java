package dev.pharos.recipes.faults;

import dev.pharos.client.Client;
import dev.pharos.client.lease.KeepAliveLease;
import dev.pharos.failpoints.Gofail;
import dev.pharos.kvstore.failpoint.Failpoint;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.server.embedded.LocalServer;
import dev.pharos.testkit.await.Await;
import dev.pharos.testservers.FaultInjectingProxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Three programs run all these workloads at the same time, on a cluster of three members, while faults are injected in
 * an order that a seed determines. Afterwards every program must succeed again, and the history of the store is
 * checked.
 */
final class FaultInjectionRun implements AutoCloseable {
    private static final int PROGRAMS = 3;

    /** The number of changes to wait for, so that faults hit operations in flight. */
    private static final int CHANGES_DURING_FAULT = 50;

    private enum Fault {
        LEADER_STOPS,
        PROGRAM_IS_PARTITIONED,
        RESPONSES_ARE_LOST,
        HISTORY_IS_COMPACTED
    }

    private final long seed;
    private final Random random;
    private final LocalCluster cluster;
    private final Client client;
    private final StoreHistory chronicle;
    private final List<TestProgram> programs;
    private final List<Workload> workloads = List.of(
            new MutexWorkload(),
            new SemaphoreWorkload(),
            new ReadWriteLockWorkload(),
            new DoubleBarrierWorkload(),
            new BarrierWorkload(),
            new LatchWorkload(),
            new CacheWorkload(),
            new PersistentKeyWorkload());
    private final List<WorkloadThread> workers = new ArrayList<>();
    private long compacted;

    FaultInjectionRun(Path folder, long seed) throws InterruptedException {
        this.seed = seed;
        random = new Random(seed);
        cluster = LocalCluster.start(folder, 3);
        client = Client.connect(
                cluster.members().stream().map(LocalServer::endpoint).toArray(String[]::new));
        chronicle = new StoreHistory(client);
        programs = IntStream.range(0, PROGRAMS)
                .mapToObj(number -> new TestProgram(number, cluster))
                .toList();
        for (Workload workload : workloads) {
            for (TestProgram program : programs) {
                program.session().leaseAsync().join();
                String name = workload.getClass().getSimpleName() + " " + program.number();
                workers.add(new WorkloadThread(name, workload.createTask(program), new Random(random.nextLong())));
            }
        }
    }

    /** Injects each kind of fault this many times, in random order. */
    void run(int times) throws InterruptedException {
        try {
            runAll(times);
        } catch (AssertionError | RuntimeException failure) {
            throw new AssertionError("with seed " + seed + ": " + failure.getMessage(), failure);
        }
    }

    private void runAll(int times) throws InterruptedException {
        // Locks are handed over before their release is committed, so a slow disk lets more faults hit in between.
        Gofail.enable(Failpoint.WAL_BEFORE_SYNC, "sleep(2)");
        workers.forEach(WorkloadThread::start);
        awaitProgress();
        List<Fault> faults = new ArrayList<>();
        for (int i = 0; i < times; i++) {
            faults.addAll(List.of(Fault.values()));
        }
        Collections.shuffle(faults, random);
        for (Fault fault : faults) {
            inject(fault);
        }
        awaitProgress();
        workers.forEach(WorkloadThread::end);
        for (WorkloadThread worker : workers) {
            worker.join();
            worker.successes();
        }
        chronicle.awaitRevision(client.kv().put("end", "").revision());
        workloads.forEach(workload -> workload.check(chronicle));
    }

    /** Waits until every worker has succeeded once more. */
    private void awaitProgress() {
        Map<WorkloadThread, Integer> before =
                workers.stream().collect(Collectors.toMap(Function.identity(), WorkloadThread::successes));
        for (WorkloadThread worker : workers) {
            try {
                Await.until(() -> worker.successes() > before.get(worker));
            } catch (AssertionError stuck) {
                throw new AssertionError(worker.getName() + " makes no progress", stuck);
            }
        }
    }

    private void awaitSomeWrites() {
        chronicle.awaitRevision(chronicle.revision() + CHANGES_DURING_FAULT);
    }

    private void inject(Fault fault) throws InterruptedException {
        TestProgram program = programs.get(random.nextInt(PROGRAMS));
        switch (fault) {
            case LEADER_STOPS -> {
                LocalServer leader = cluster.leader();
                leader.stop();
                awaitSomeWrites();
                leader.start();
            }
            case PROGRAM_IS_PARTITIONED -> {
                KeepAliveLease lease = program.session().leaseAsync().join();
                program.proxies().forEach(FaultInjectingProxy::dropRequests);
                Await.until(() -> client.leases().find(lease.id()).isEmpty());
                compact();
                program.proxies().forEach(FaultInjectingProxy::heal);
            }
            case RESPONSES_ARE_LOST -> {
                program.proxies().forEach(FaultInjectingProxy::dropResponses);
                awaitSomeWrites();
                program.proxies().forEach(FaultInjectingProxy::heal);
            }
            case HISTORY_IS_COMPACTED -> compact();
        }
        awaitSomeWrites();
    }

    private void compact() {
        long current = chronicle.revision();
        if (current > compacted) {
            compacted = current;
            client.kv().compact(current);
        }
    }

    @Override
    public void close() {
        Failpoint.WAL_BEFORE_SYNC.disable();
        workers.forEach(WorkloadThread::end);
        workers.forEach(WorkloadThread::interrupt);
        programs.forEach(TestProgram::close);
        chronicle.close();
        client.close();
        cluster.close();
    }
}
