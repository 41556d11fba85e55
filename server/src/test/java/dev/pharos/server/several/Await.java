package dev.pharos.server.several;

import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Waits for the members of a cluster to reach a state. */
final class Await {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final long POLL_NANOS = 20_000_000;

    private Await() {}

    /** Repeats a call until it succeeds. */
    static <T> T answer(String what, Supplier<T> call) {
        return until(what, call, answer -> true);
    }

    static void until(String what, BooleanSupplier condition) {
        Boolean unused = until(what, condition::getAsBoolean, isSo -> isSo);
    }

    /** Repeats a call until it succeeds with the expected result. */
    static <T> T until(String what, Supplier<T> call, Predicate<T> isIt) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            StatusRuntimeException rejected = null;
            T last = null;
            try {
                last = call.get();
                if (isIt.test(last)) {
                    return last;
                }
            } catch (StatusRuntimeException rejection) {
                rejected = rejection;
            }
            if (System.nanoTime() > deadline) {
                throw new AssertionError("not in time: " + what + "; at last " + last, rejected);
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
    }
}
