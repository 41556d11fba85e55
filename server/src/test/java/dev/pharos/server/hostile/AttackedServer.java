package dev.pharos.server.hostile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.server.chaos.ProcessResources;
import dev.pharos.server.chaos.ServerSettings;
import dev.pharos.server.chaos.TestServerProcess;
import dev.pharos.testkit.proxy.ServerProxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * A server process with the options that {@code bin/pharos} uses on a small machine. It checks the effects of attacks:
 * the server must survive, keep serving a well-behaved client, and release its memory.
 */
final class AttackedServer implements AutoCloseable {
    private static final long MIB = 1 << 20;
    private static final Duration TIMEOUT_WITH_MEMORY = Duration.ofSeconds(60);
    private static final long HEAP_LEFT_BEHIND = 24 * MIB;
    private static final long DIRECT_LEFT_BEHIND = 64 * MIB;

    private final TestServerProcess server;
    private final ServerProxy proxy;
    private final HonestClient client;

    /** What the server used after the last attack. A measurement takes longer than most attacks. */
    private @Nullable ProcessResources lastMeasured;

    private AttackedServer(TestServerProcess server) {
        this.server = server;
        this.proxy = ServerProxy.processInFrontOf(
                "127.0.0.1:" + server.setting().ports().client(),
                server.setting().folder());
        this.client = HonestClient.start(server.setting().ports(), proxy.endpoint());
    }

    static AttackedServer start(Path folder) {
        ServerSettings setting = ServerSettings.in(folder)
                .withJvm("-Xms384m", "-Xmx384m", "-XX:MaxDirectMemorySize=1152m")
                .withJvm("-XX:-UseSerialGC", "-XX:+UseG1GC", "-XX:MaxGCPauseMillis=50", "-XX:G1HeapRegionSize=4m")
                .withJvm("-XX:+ExitOnOutOfMemoryError", "-XX:NativeMemoryTracking=summary");
        return new AttackedServer(TestServerProcess.start(setting));
    }

    boolean isAlive() {
        return server.isAlive();
    }

    /** How the well-behaved client was served before and during the attack. */
    record Outcome(ServiceQuality before, ServiceQuality during, int answersUnderFullAttack) {}

    /** Runs an attack. Fails if the server ends, or keeps the memory that the attack used. */
    Outcome attack(Attack attack, Duration quiet, Duration time) throws InterruptedException {
        client.prepare(attack);
        // Only the attacks of readers write data when they are prepared.
        ProcessResources resources =
                lastMeasured == null || attack instanceof ReaderAttack ? ProcessResources.of(server) : lastMeasured;
        lastMeasured = null;
        client.service();
        LockSupport.parkNanos(quiet.toNanos());
        ServiceQuality before = client.service();
        int answers;
        try (AttackTarget target = new AttackTarget(server.setting().ports(), proxy.port(), time)) {
            attack.on(target);
            answers = target.awaitEnd(client);
            assertThat(server.isAlive()).as(server::describe).isTrue();
        }
        ServiceQuality during = client.service();
        assertThat(server.isAlive()).as(server::describe).isTrue();
        lastMeasured = awaitMemory(resources);
        return new Outcome(before, during, answers);
    }

    private ProcessResources awaitMemory(ProcessResources before) {
        long deadline = System.nanoTime() + TIMEOUT_WITH_MEMORY.toNanos();
        ProcessResources now = ProcessResources.of(server);
        while (now.heapBytes() - before.heapBytes() > HEAP_LEFT_BEHIND
                || now.directBytes() - before.directBytes() > DIRECT_LEFT_BEHIND) {
            assertThat(System.nanoTime())
                    .as("what an attack left behind: %s; before it: %s", now, before)
                    .isLessThan(deadline);
            LockSupport.parkNanos(100_000_000);
            now = ProcessResources.of(server);
        }
        return now;
    }

    @Override
    public void close() {
        client.close();
        proxy.close();
        server.close();
    }
}
