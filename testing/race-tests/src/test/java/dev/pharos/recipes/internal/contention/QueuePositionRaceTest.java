package dev.pharos.recipes.internal.contention;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.pharos.client.Client;
import dev.pharos.client.kv.Compare;
import dev.pharos.races.Race;
import dev.pharos.recipes.session.Session;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.platform.commons.support.ReflectionSupport;

/**
 * Lincheck cannot control a network thread, so these positions belong to a closed client and have no keys. They send no
 * request that could be observed, and the tests ask for their private decisions instead.
 */
@Tag("nightly")
class QueuePositionRaceTest {
    private static final ContenderQueue QUEUE = offlineQueue();
    private static final Compare VALID_GUARD = firstPosition().guard();
    private static final Method MAY_HAND_OVER_EARLY = ReflectionSupport.findMethod(
                    QueuePosition.class, "mayHandOverEarly")
            .orElseThrow();
    private static final Method BEGIN_RELEASE = ReflectionSupport.findMethod(
                    QueuePosition.class, "beginRelease", CompletableFuture.class)
            .orElseThrow();

    @Test
    void a_lock_is_handed_over_early_only_if_no_valid_guard_was_returned() {
        assertEquals(true, ReflectionSupport.invokeMethod(MAY_HAND_OVER_EARLY, firstPosition()));
        Race.explore(500, () -> {
            QueuePosition position = firstPosition();
            AtomicBoolean isEarly = new AtomicBoolean();
            AtomicReference<Compare> guard = new AtomicReference<>();
            return new Race(
                    () -> isEarly.set(beginRelease(position)
                            && (boolean) ReflectionSupport.invokeMethod(MAY_HAND_OVER_EARLY, position)),
                    () -> guard.set(position.guard()),
                    () -> assertFalse(isEarly.get() && guard.get().equals(VALID_GUARD)));
        });
    }

    @Test
    void two_threads_release_a_lock_once() {
        Race.explore(500, () -> {
            QueuePosition position = firstPosition();
            AtomicInteger releases = new AtomicInteger();
            Runnable release = () -> releases.addAndGet(beginRelease(position) ? 1 : 0);
            return new Race(release, release, () -> assertEquals(1, releases.get()));
        });
    }

    private static boolean beginRelease(QueuePosition position) {
        return (boolean)
                ReflectionSupport.invokeMethod(BEGIN_RELEASE, position, CompletableFuture.completedFuture(null));
    }

    private static ContenderQueue offlineQueue() {
        Client client = Client.builder()
                .endpoints(List.of("127.0.0.1:1"))
                .callbackExecutor(Runnable::run)
                .build();
        client.close();
        return ContenderQueue.of(Session.openRecovering(client, Duration.ofSeconds(10)), "report");
    }

    private static QueuePosition firstPosition() {
        QueuePosition position = new QueuePosition(QUEUE, null, List.of("report/1"), WaitLimit.none());
        ReflectionSupport.invokeMethod(
                ReflectionSupport.findMethod(QueuePosition.class, "onFirst").orElseThrow(), position);
        return position;
    }
}
