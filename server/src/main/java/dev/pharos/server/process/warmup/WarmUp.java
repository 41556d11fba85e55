package dev.pharos.server.process.warmup;

import dev.pharos.server.network.EventLoops;
import dev.pharos.server.network.ListenAddress;
import dev.pharos.server.network.ListenOptions;
import dev.pharos.server.network.ListenerGroup;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Warms up the network code while the server opens its store, with calls over a Unix socket in a temporary directory.
 * Each type of call is made a few times: the first one takes a hundred times as long as the next ones, but compiling
 * all of the code would take longer than it saves. A failed warm-up doesn't affect the server.
 */
public final class WarmUp {
    private static final System.Logger LOG = System.getLogger(WarmUp.class.getName());
    private static final int CONNECTIONS = 24;
    private static final int JSON_EVERY = 8;
    private static final int MESSAGE_BYTES = 1 << 20;

    private final Supplier<WarmUpTarget> target;
    private final long deadline;
    private final CountDownLatch done = new CountDownLatch(1);
    private final Thread thread = new Thread(this::run, "warm-up");

    private WarmUp(Supplier<WarmUpTarget> target, Duration atMost) {
        this.target = target;
        this.deadline = System.nanoTime() + atMost.toNanos();
    }

    /** Returns a warm-up that does nothing. */
    public static WarmUp disabled() {
        WarmUp none = new WarmUp(
                () -> {
                    throw new IllegalStateException("the warm-up is disabled");
                },
                Duration.ZERO);
        none.done.countDown();
        return none;
    }

    /**
     * Starts the warm-up on its own thread.
     *
     * @param atMost how long {@link #await} waits for it at most
     */
    public static WarmUp start(Supplier<WarmUpTarget> target, Duration atMost) {
        WarmUp warmUp = new WarmUp(target, atMost);
        warmUp.thread.setDaemon(true);
        warmUp.thread.start();
        return warmUp;
    }

    /** Waits until all calls are made. When the time is over, the remaining calls are cancelled. */
    public void await() throws InterruptedException {
        if (!done.await(deadline - System.nanoTime(), TimeUnit.NANOSECONDS)) {
            thread.interrupt();
        }
    }

    private void run() {
        try {
            Path directory = Files.createTempDirectory("pharos-warm-up");
            try {
                listen(directory.resolve("socket"));
            } finally {
                Files.deleteIfExists(directory.resolve("socket"));
                Files.deleteIfExists(directory);
            }
        } catch (IOException | RuntimeException failure) {
            LOG.log(System.Logger.Level.DEBUG, "the warm-up failed", failure);
        } catch (InterruptedException timeIsUp) {
            LOG.log(System.Logger.Level.DEBUG, "the warm-up was cancelled after its timeout");
        } finally {
            done.countDown();
        }
    }

    private void listen(Path socket) throws IOException, InterruptedException {
        try (EventLoops loops = EventLoops.start(1, "warm-up");
                WarmUpTarget current = target.get()) {
            ListenOptions options = ListenOptions.of(List.of(ListenAddress.unix(socket)), MESSAGE_BYTES);
            ListenerGroup listener = ListenerGroup.start(options, current.protocols(), loops);
            try {
                call(new RawGrpcClient(UnixDomainSocketAddress.of(socket)));
            } finally {
                done.countDown();
                listener.stop(Duration.ZERO);
            }
        }
    }

    private void call(RawGrpcClient client) throws IOException {
        List<WarmUpCalls> connections = WarmUpCalls.all();
        byte[] json = WarmUpCalls.json();
        for (int i = 0; i < CONNECTIONS; i++) {
            WarmUpCalls calls = connections.get(i % connections.size());
            client.call(calls.bytes(), calls.responses());
            if (i % JSON_EVERY == 0) {
                client.exchange(json);
            }
        }
    }
}
