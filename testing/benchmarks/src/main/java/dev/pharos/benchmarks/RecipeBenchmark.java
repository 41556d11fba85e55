package dev.pharos.benchmarks;

import dev.pharos.client.Client;
import dev.pharos.kvstore.datadir.DurableDirectories;
import dev.pharos.recipes.lock.DistributedLock;
import dev.pharos.recipes.queue.WorkQueue;
import dev.pharos.recipes.session.Session;
import dev.pharos.server.embedded.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Threads;
import org.openjdk.jmh.annotations.Warmup;

/** The whole path of a lock and of a queue's item, through a member in this JVM that doesn't sync its log. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.Throughput)
@OutputTimeUnit(TimeUnit.SECONDS)
@Fork(1)
@Warmup(iterations = 8, time = 5)
@Measurement(iterations = 5, time = 2)
// JMH calls the setup before anything else.
@SuppressWarnings("NullAway.Init")
public class RecipeBenchmark {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private Path folder;
    private LocalCluster cluster;
    private Client client;
    private Session session;
    private DistributedLock lock;
    private WorkQueue queue;

    @Setup
    public void start() throws IOException, InterruptedException {
        folder = Files.createTempDirectory("recipe-benchmark");
        cluster = LocalCluster.start(folder, "--unsafe-no-fsync");
        client = Client.connect(cluster.endpoint());
        session = Session.open(client, TIMEOUT);
        lock = DistributedLock.of(session, "lock");
        queue = WorkQueue.of(session, "queue");
    }

    @TearDown
    public void stop() throws IOException {
        session.close();
        client.close();
        cluster.close();
        DurableDirectories.remove(folder);
    }

    @Benchmark
    public void hold() throws InterruptedException {
        lock.acquire(TIMEOUT).close();
    }

    @Benchmark
    @Threads(10)
    public void handOver() throws InterruptedException {
        hold();
    }

    @Benchmark
    public void item() throws InterruptedException {
        queue.add("item");
        queue.poll(TIMEOUT).orElseThrow().ack();
    }
}
