package dev.pharos.benchmarks.recipes;

import dev.pharos.benchmarks.cluster.DelayedNetwork;
import dev.pharos.benchmarks.cluster.MemberProcess;
import dev.pharos.benchmarks.load.Endpoint;
import dev.pharos.benchmarks.load.LoadException;
import dev.pharos.benchmarks.recipes.Service.Program;
import dev.pharos.benchmarks.recipes.Service.Step;
import dev.pharos.wire.internal.Reachability;
import java.nio.file.Path;
import java.util.List;
import java.util.function.IntConsumer;
import org.redisson.Redisson;
import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

/** One Redis server with Redisson's usual lock, which is not fair and has no fencing token. Only locks are compared. */
final class RedisService implements Service {
    private static final int START_ATTEMPTS = 1200;

    private final MemberProcess server;
    private final DelayedNetwork network;

    /** @param syncs whether a lock is on disk before it is granted, instead of only in memory */
    RedisService(Path directory, int port, boolean syncs, DelayedNetwork network) {
        this.network = network;
        this.server = new MemberProcess(
                new Endpoint("127.0.0.1", port),
                List.of(
                        "redis-server",
                        "--bind",
                        "127.0.0.1",
                        "--port",
                        Integer.toString(port),
                        "--dir",
                        directory.toString(),
                        "--appendonly",
                        syncs ? "yes" : "no",
                        "--appendfsync",
                        "always"),
                directory.resolve("log"));
        server.start();
    }

    @Override
    public Program connect() {
        Config config = new Config();
        config.useSingleServer()
                .setAddress(
                        "redis://127.0.0.1:" + network.portTo(server.endpoint().port()));
        return new RedissonProgram(Redisson.create(config));
    }

    @Override
    public List<MemberProcess> members() {
        return List.of(server);
    }

    @Override
    public MemberProcess awaitLeader() throws InterruptedException {
        for (int i = 0; i < START_ATTEMPTS; i++) {
            if (Reachability.of("127.0.0.1", server.endpoint().port()) == Reachability.ACCEPTS) {
                return server;
            }
            Thread.sleep(50);
        }
        throw new LoadException("Redis has not started", null);
    }

    @Override
    public void close() {
        try {
            server.kill();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private record RedissonProgram(RedissonClient redisson) implements Program {
        @Override
        public Step lock(String name, Runnable work) {
            RLock lock = redisson.getLock(name);
            return () -> {
                lock.lock();
                try {
                    work.run();
                } finally {
                    lock.unlock();
                }
            };
        }

        @Override
        public Step writeUnderLock(String name) {
            return lock(name, this::write);
        }

        @Override
        public void write() {
            redisson.getAtomicLong("written").set(0);
        }

        @Override
        public Step increment(String counter) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Step produce(String queue) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void consume(String queue, Runnable onItem) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void follow(String service, IntConsumer onChange) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Step register(String service, String id) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void close() {
            redisson.shutdown();
        }
    }
}
