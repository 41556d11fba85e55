package dev.pharos.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.client.Client;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.server.embedded.LocalServer;
import dev.pharos.testkit.history.OperationHistory;
import dev.pharos.testkit.history.RecordedOperation;
import dev.pharos.testkit.linearizability.LinearizabilityChecker;
import dev.pharos.testkit.linearizability.LinearizabilityResult;
import dev.pharos.testkit.linearizability.SearchBudget;
import dev.pharos.testkit.linearizability.SequentialModel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.UnaryOperator;

/**
 * Several clients use a recipe at the same time, before, while and after the cluster has no leader. Then it checks that
 * their operations are linearizable.
 */
public final class LinearizabilityRun {
    private static final int CLIENTS = 4;
    private static final int ROUNDS_PER_PHASE = 40;
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(1);

    private LinearizabilityRun() {}

    /** The operations of one client. */
    public interface ClientOperations<I, O> extends AutoCloseable {
        /** Executes some operations and returns their results. */
        List<RecordedOperation<I, O>> run(int round) throws Exception;

        @Override
        default void close() {}
    }

    /** Creates the clients' operations. */
    public interface ClientFactory<I, O> {
        ClientOperations<I, O> create(int number, Client client);
    }

    /** Runs the clients and checks their operations against the model. */
    public static <I, O> void check(Path folder, SequentialModel<?, I, O> model, ClientFactory<I, O> factory)
            throws Exception {
        check(folder, model, factory, UnaryOperator.identity());
    }

    /**
     * Checks a recipe that promises less while a request is lost.
     *
     * @param weaken replaces the input of each operation that overlaps an operation which may have lost a request
     */
    public static <I, O> void check(
            Path folder, SequentialModel<?, I, O> model, ClientFactory<I, O> factory, UnaryOperator<I> weaken)
            throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);
        try (LocalCluster cluster = LocalCluster.start(folder, 3)) {
            awaitReady(cluster);
            CountDownLatch firstPhase = new CountDownLatch(CLIENTS);
            List<CompletableFuture<List<RecordedOperation<I, O>>>> parts = new ArrayList<>();
            for (int number = 1; number <= CLIENTS; number++) {
                int clientNumber = number;
                parts.add(CompletableFuture.supplyAsync(
                        () -> runClient(cluster, clientNumber, factory, firstPhase), threads));
            }
            firstPhase.await();
            LocalServer leader = cluster.leader();
            long stopping = System.nanoTime();
            leader.stop();
            long stopped = System.nanoTime();
            parts.get(0).join();
            leader.start();
            List<RecordedOperation<I, O>> history =
                    parts.stream().flatMap(part -> part.join().stream()).toList();
            assertLinearizable(model, weakenNearLosses(history, stopping, stopped, weaken));
        } finally {
            threads.shutdownNow();
        }
    }

    /** An operation may have lost a request if it ran while the leader stopped, or if it outlasted the call timeout. */
    private static <I, O> List<RecordedOperation<I, O>> weakenNearLosses(
            List<RecordedOperation<I, O>> history, long stopping, long stopped, UnaryOperator<I> weaken) {
        List<RecordedOperation<I, O>> suspects = history.stream()
                .filter(one -> overlaps(one, stopping, stopped)
                        || one.returnedAt() - one.invokedAt() >= CALL_TIMEOUT.toNanos())
                .toList();
        List<RecordedOperation<I, O>> weakened = new ArrayList<>();
        for (RecordedOperation<I, O> one : history) {
            boolean isAffected =
                    suspects.stream().anyMatch(other -> overlaps(other, one.invokedAt(), one.returnedAt()));
            I input = isAffected ? weaken.apply(one.input()) : one.input();
            weakened.add(new RecordedOperation<>(one.client(), input, one.invokedAt(), one.returnedAt(), one.output()));
        }
        return weakened;
    }

    private static boolean overlaps(RecordedOperation<?, ?> operation, long start, long end) {
        return operation.invokedAt() <= end && operation.returnedAt() >= start;
    }

    /** Waits until each member answers: a cold member on a busy machine takes longer than the clients' timeout. */
    private static void awaitReady(LocalCluster cluster) {
        for (LocalServer member : cluster.members()) {
            try (Client patientClient = Client.connect(member.endpoint())) {
                patientClient.kv().put("warm", "");
            }
        }
    }

    private static <I, O> List<RecordedOperation<I, O>> runClient(
            LocalCluster cluster, int number, ClientFactory<I, O> factory, CountDownLatch firstPhase) {
        List<RecordedOperation<I, O>> operations = new ArrayList<>();
        try (Client client = client(cluster);
                ClientOperations<I, O> operationsOfClient = factory.create(number, client)) {
            for (int round = 0; round < 3 * ROUNDS_PER_PHASE; round++) {
                if (round == ROUNDS_PER_PHASE) {
                    firstPhase.countDown();
                }
                operations.addAll(operationsOfClient.run(round));
            }
        } catch (Exception failure) {
            // Releases the others; joining this future reports the failure.
            while (firstPhase.getCount() > 0) {
                firstPhase.countDown();
            }
            throw new AssertionError("program " + number + " after " + operations.size() + " operations", failure);
        }
        return operations;
    }

    /** Short timeouts, so that more responses are lost. */
    private static Client client(LocalCluster cluster) {
        return Client.builder()
                .endpoints(cluster.members().stream().map(LocalServer::endpoint).toList())
                .callTimeout(CALL_TIMEOUT)
                .build();
    }

    private static <I, O> void assertLinearizable(
            SequentialModel<?, I, O> model, List<RecordedOperation<I, O>> operations) {
        assertThat(operations).hasSizeGreaterThanOrEqualTo(CLIENTS * 3 * ROUNDS_PER_PHASE);
        var checker = new LinearizabilityChecker<>(model, SearchBudget.configurations(1_000_000));
        LinearizabilityResult<I, O> result = checker.check(OperationHistory.of(operations));
        assertThat(result.isLinearizable()).as(result::describe).isTrue();
    }
}
