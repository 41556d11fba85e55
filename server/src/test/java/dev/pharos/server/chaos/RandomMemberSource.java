package dev.pharos.server.chaos;

import io.grpc.Status;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Connects a client to any member of a cluster. After a failed call, it changes to a random member after a short pause.
 */
final class RandomMemberSource implements ConnectionSource {
    private static final int TIMEOUT_SECONDS = 8;
    private static final int PAUSE_MILLIS = 60;

    private final Supplier<List<Integer>> ports;
    private final SplittableRandom random;
    private final ClientErrorCounts counts;
    private final Map<Integer, PlainGrpcConnection> open = new HashMap<>();
    private final CountDownLatch never = new CountDownLatch(1);
    private int port;

    /**
     * Chooses a member without connecting to it.
     *
     * @param ports returns the client ports of the current members; called on the client's thread
     */
    RandomMemberSource(Supplier<List<Integer>> ports, SplittableRandom random, ClientErrorCounts counts) {
        this.ports = ports;
        this.random = random;
        this.counts = counts;
        move();
    }

    private void move() {
        List<Integer> all = ports.get();
        port = all.get(random.nextInt(all.size()));
    }

    @Override
    public PlainGrpcConnection connection() {
        return open.computeIfAbsent(port, to -> new PlainGrpcConnection(to, TIMEOUT_SECONDS))
                .awake();
    }

    @Override
    public boolean staysOpen(Throwable rejection) {
        counts.add(Status.fromThrowable(rejection));
        try {
            boolean isClosed = never.await(random.nextInt(PAUSE_MILLIS), TimeUnit.MILLISECONDS);
            move();
            return !isClosed;
        } catch (InterruptedException interruption) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    @Override
    public void close() {
        never.countDown();
        open.values().forEach(PlainGrpcConnection::close);
    }
}
