package dev.pharos.shedlock;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.client.Client;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.await.Await;
import dev.pharos.testservers.JavaProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.LockAssert;
import net.javacrumbs.shedlock.core.LockExtender;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** Runs two instances of a Spring application with a {@code @SchedulerLock} job, and kills the one that works. */
@Timeout(180)
@Tag("long")
final class ScheduledApplicationTest {
    /** Its job never ends, and extends its lock all the time. */
    @EnableScheduling
    @EnableSchedulerLock(defaultLockAtMostFor = "1m")
    public static class Application {
        private static Client client;
        private static String name;

        public static void main(String... arguments) {
            client = Client.connect(arguments[0]);
            name = arguments[1];
            new AnnotationConfigApplicationContext(Application.class).start();
        }

        /** Records each attempt, so that the test knows that the idle instance keeps trying. */
        @Bean
        static LockProvider lockProvider() {
            LockProvider pharos = new PharosLockProvider(client);
            return configuration -> {
                client.kv().put("attempts/" + name, "");
                return pharos.lock(configuration);
            };
        }

        @Scheduled(fixedDelay = 100)
        @SchedulerLock(name = "report")
        public void report() {
            LockAssert.assertLocked();
            client.kv().put("started/" + name, ClockProvider.now().toString());
            while (true) {
                LockExtender.extendActiveLock(Duration.ofSeconds(8), Duration.ZERO);
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(200));
            }
        }
    }

    @Test
    void the_job_runs_on_one_instance_and_moves_when_its_lock_has_expired(@TempDir Path directory) throws Exception {
        try (LocalCluster cluster = LocalCluster.start(directory.resolve("data"));
                Client client = Client.connect(cluster.endpoint());
                JavaProcess first = start(cluster, directory, "first")) {
            Await.until(() -> client.kv().get("started/first").isPresent());
            try (JavaProcess second = start(cluster, directory, "second")) {
                Await.until(() -> version(client, "attempts/second") > 5 && version(client, "shedlock/report") > 2);
                assertThat(client.kv().get("started/second")).isEmpty();

                Instant lockedUntil = time(client, "shedlock/report");
                first.kill();
                Await.until(() -> client.kv().get("started/second").isPresent());
                assertThat(time(client, "started/second")).isAfterOrEqualTo(lockedUntil);
                assertThat(second.isAlive()).isTrue();
            }
        }
    }

    private static JavaProcess start(LocalCluster cluster, Path directory, String name) {
        return JavaProcess.start(Application.class, directory.resolve(name + ".log"), cluster.endpoint(), name);
    }

    private static long version(Client client, String key) {
        return client.kv().get(key).map(pair -> pair.version()).orElse(0L);
    }

    private static Instant time(Client client, String key) {
        return Instant.parse(client.kv().get(key).orElseThrow().value().toUtf8().split(" ", 2)[0]);
    }
}
