package dev.pharos.haproxy.runtime;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** The interval and the deadline of a polling loop. */
final class PollTimer {
    private static final long INTERVAL_MILLIS = 10;

    private final long deadline;

    PollTimer(Duration length) {
        deadline = System.nanoTime() + length.toNanos();
    }

    /** Sleeps until the next poll; throws after the deadline. */
    void pause(String timeoutMessage) throws IOException, InterruptedException {
        if (isOver()) {
            throw new SocketTimeoutException(timeoutMessage);
        }
        TimeUnit.MILLISECONDS.sleep(INTERVAL_MILLIS);
    }

    /** Ignores a temporary failure; throws it after the deadline. */
    void orThrow(IOException failure) throws IOException {
        if (isOver()) {
            throw failure;
        }
    }

    private boolean isOver() {
        return System.nanoTime() > deadline;
    }
}
