package dev.pharos.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.app.Pharos;
import dev.pharos.app.PharosOptions;
import dev.pharos.client.Client;
import dev.pharos.discovery.registration.Registration;
import dev.pharos.discovery.registration.RegistrationRequest;
import dev.pharos.recipes.lock.LockHandle;
import dev.pharos.recipes.queue.ClaimedItem;
import dev.pharos.recipes.queue.WorkQueue;
import dev.pharos.testkit.await.Await;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.FutureTask;

/** Keeps an application busy with locks, jobs, a counter and deployments, as in production. */
final class BusyTenant implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(60);

    final Pharos pharos;

    /** The jobs that were done, each of which is a number of the counter {@code tickets}. */
    final Queue<Long> jobs = new ConcurrentLinkedQueue<>();

    private final FutureTask<Void> work = new FutureTask<>(this::run);
    private volatile boolean isClosed;

    BusyTenant(OperatedCluster cluster, String name) {
        pharos = connect(cluster, name);
        new Thread(work, "busy-" + name).start();
    }

    static Pharos connect(OperatedCluster cluster, String name) {
        return Pharos.connect(
                name,
                Client.builder().credentialsFile(cluster.credentials(name)).callTimeout(TIMEOUT),
                PharosOptions.defaults().withoutDiskCache().withSessionTtl(Duration.ofSeconds(30)));
    }

    private Void run() throws InterruptedException {
        WorkQueue queue = pharos.queue("jobs");
        for (int round = 0; !isClosed; round++) {
            queue.add(Long.toString(pharos.counter("tickets").increment()));
            LockHandle lock = pharos.lock("job").acquire(TIMEOUT);
            ClaimedItem job = queue.poll(TIMEOUT).orElseThrow();
            pharos.client().kv().put(pharos.key("last-job"), job.value().toUtf8());
            job.ack();
            jobs.add(Long.parseLong(job.value().toUtf8()));
            lock.close();
            if (round % 10 == 0) {
                Registration instance = pharos.discovery()
                        .register(RegistrationRequest.of(pharos.application())
                                .withId("v" + round)
                                .withHost("10.0.0.1")
                                .withPort("http", 80));
                instance.awaitRegistered(TIMEOUT);
                instance.close(Registration.DrainMode.KNOWN_CONSUMERS_ONLY);
            }
            // Waiting for an empty queue paces the work.
            assertThat(pharos.queue("idle").poll(Duration.ofMillis(20))).isEmpty();
        }
        return null;
    }

    void awaitJobs(int more) {
        int wanted = jobs.size() + more;
        Await.until(() -> jobs.size() >= wanted || work.isDone());
    }

    /** Stops the work, and fails if the application has seen an error or has done a job twice. */
    @Override
    public void close() {
        isClosed = true;
        try {
            assertThat(work).succeedsWithin(TIMEOUT);
            assertThat(jobs).doesNotHaveDuplicates();
        } finally {
            pharos.close();
        }
    }
}
