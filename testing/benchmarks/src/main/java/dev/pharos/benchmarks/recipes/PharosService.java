package dev.pharos.benchmarks.recipes;

import dev.pharos.benchmarks.cluster.DelayedNetwork;
import dev.pharos.benchmarks.cluster.MemberProcess;
import dev.pharos.benchmarks.cluster.ProcessCluster;
import dev.pharos.client.Client;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.discovery.DiscoveryClient;
import dev.pharos.discovery.catalog.ServiceView;
import dev.pharos.discovery.registration.RegistrationRequest;
import dev.pharos.recipes.atomic.DistributedAtomicLong;
import dev.pharos.recipes.lock.DistributedLock;
import dev.pharos.recipes.lock.LockHandle;
import dev.pharos.recipes.queue.WorkQueue;
import dev.pharos.recipes.queue.WorkerPool;
import dev.pharos.recipes.session.Session;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;

/** Pharos' recipes, with their defaults, on members of Pharos or etcd. */
record PharosService(ProcessCluster cluster, DelayedNetwork network) implements Service {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @Override
    public Program connect() {
        return new PharosProgram(Client.connect(members().stream()
                .map(member -> "127.0.0.1:" + network.portTo(member.endpoint().port()))
                .toArray(String[]::new)));
    }

    @Override
    public List<MemberProcess> members() {
        return cluster.nodes();
    }

    @Override
    public MemberProcess awaitLeader() throws InterruptedException {
        cluster.awaitOneLeader();
        return cluster.leader();
    }

    @Override
    public void close() {
        cluster.close();
    }

    private static final class PharosProgram implements Program {
        private final Client client;
        private final Session session;
        private final DiscoveryClient discovery;
        private final List<WorkerPool> workers = new ArrayList<>();

        PharosProgram(Client client) {
            this.client = client;
            this.session = Session.open(client, TIMEOUT);
            this.discovery = DiscoveryClient.of(client);
        }

        @Override
        public Step lock(String name, Runnable work) {
            DistributedLock lock = DistributedLock.of(client, name);
            return () -> {
                LockHandle handle = lock.acquire(TIMEOUT);
                work.run();
                handle.close();
            };
        }

        @Override
        public Step writeUnderLock(String name) {
            DistributedLock lock = DistributedLock.of(client, name);
            return () -> {
                try (LockHandle handle = lock.acquire(TIMEOUT)) {
                    handle.commit(Txn.of(Put.of("written", "")));
                }
            };
        }

        @Override
        public Step increment(String counter) {
            return DistributedAtomicLong.of(client, counter)::increment;
        }

        @Override
        public Step produce(String name) {
            WorkQueue queue = WorkQueue.of(session, name);
            return () -> queue.add("item");
        }

        @Override
        public void consume(String queue, Runnable onItem) {
            workers.add(WorkQueue.of(session, queue).startWorkers(1, item -> onItem.run()));
        }

        @Override
        public void follow(String service, IntConsumer onChange) {
            ServiceView view = discovery.service(service);
            view.ready().join();
            view.addListener(
                    (before, after) -> onChange.accept(after.available().size()));
        }

        @Override
        public Step register(String service, String id) {
            return discovery.register(RegistrationRequest.of(service)
                    .withId(id)
                    .withHost("10.0.0.1")
                    .withPort("http", 80))::close;
        }

        @Override
        public void write() {
            client.kv().put("written", "");
        }

        @Override
        public void close() {
            workers.forEach(WorkerPool::close);
            discovery.close();
            session.close();
            client.close();
        }
    }
}
