package dev.pharos.recipes.internal.config;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.client.Client;
import dev.pharos.formats.internal.config.ConfigQuestion;
import dev.pharos.formats.internal.config.ConfigReport;
import dev.pharos.recipes.session.InternalSessions;
import dev.pharos.recipes.session.PersistentKey;
import dev.pharos.recipes.session.Session;
import dev.pharos.wire.value.Bytes;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the status report of an instance while a client requests it. The reporter has its own thread, so that a
 * hanging health check cannot block the rollback of a change.
 */
final class ConfigReporter implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(ConfigReporter.class.getName());
    private static final Duration TTL = Duration.ofSeconds(10);
    private static final long HEALTH_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The number of volunteers doubles this many times in the volunteer period, which suits 16,000 instances. */
    private static final int DOUBLINGS = 14;

    private record Asked(Map<String, ConfigQuestion> questions, ConfigReport.State state) {}

    private final Client client;
    private final Bytes key;
    private final ConfigFollower.Application target;
    private final ScheduledExecutorService thread = ConfigFollower.newThread("pharos-config-report");
    private final AtomicBoolean isScheduled = new AtomicBoolean();
    private volatile Asked asked = new Asked(Map.of(), new ConfigReport.State(0, "", "", "", ""));

    // Owned by the thread.
    private final Map<String, Long> dueNanos = new HashMap<>();
    private Future<?> nextAnswer = CompletableFuture.completedFuture(null);
    private Bytes written = Bytes.EMPTY;

    @GuardedBy("this")
    private @Nullable Session session;

    @GuardedBy("this")
    private @Nullable PersistentKey report;

    ConfigReporter(Client client, String key, ConfigFollower.Application target) {
        this.client = client;
        this.key = Bytes.fromUtf8(key);
        this.target = target;
    }

    /** Takes the questions for this instance, by their keys, and its state after it has seen them. */
    void update(Map<String, ConfigQuestion> questions, ConfigReport.State state) {
        boolean wasAsked = !asked.questions().isEmpty();
        asked = new Asked(questions, state);
        if ((wasAsked || !questions.isEmpty()) && isScheduled.compareAndSet(false, true)) {
            thread.execute(this::answerDueQuestions);
        }
    }

    private void answerDueQuestions() {
        isScheduled.set(false);
        nextAnswer.cancel(false);
        Asked now = asked;
        long nanos = System.nanoTime();
        long volunteerAt = nanos + volunteerDelayNanos();
        dueNanos.keySet().retainAll(now.questions().keySet());
        now.questions().forEach((question, content) -> {
            if (content.kind() == ConfigQuestion.Kind.VOLUNTEER) {
                dueNanos.putIfAbsent(question, volunteerAt);
            } else {
                dueNanos.put(question, nanos);
            }
        });
        List<String> dueQuestions = dueNanos.keySet().stream()
                .filter(question -> dueNanos.getOrDefault(question, nanos) - nanos <= 0)
                .sorted()
                .toList();
        try {
            answer(now, dueQuestions);
        } catch (RuntimeException failure) {
            // The executor would hide the exception, and no further attempt would be scheduled.
            LOG.log(System.Logger.Level.WARNING, "cannot write the configuration status to " + key.toUtf8(), failure);
        }
        if (!dueNanos.isEmpty()) {
            long delay = dueNanos.values().stream()
                    .map(due -> due - nanos)
                    .filter(wait -> wait > 0)
                    .reduce(HEALTH_INTERVAL_NANOS, Math::min);
            nextAnswer = thread.schedule(this::answerDueQuestions, delay, TimeUnit.NANOSECONDS);
        }
    }

    /**
     * Few instances respond early, and the question is withdrawn once enough have responded. A large fleet therefore
     * writes as little as a small fleet (Nonnenmacher and Biersack, "Scalable feedback for large groups").
     */
    private static long volunteerDelayNanos() {
        double share = 1 + Math.log(1 - ThreadLocalRandom.current().nextDouble()) / Math.log(2) / DOUBLINGS;
        return (long) (ConfigQuestion.VOLUNTEER_TIME.toNanos() * Math.max(0, share));
    }

    private void answer(Asked now, List<String> questions) {
        if (questions.isEmpty()) {
            withdraw();
            return;
        }
        Bytes value = new ConfigReport(
                        target.instance(),
                        questions,
                        now.state(),
                        healthProblem().orElse(""),
                        target.remark())
                .encode();
        synchronized (this) {
            if (report == null && !thread.isShutdown()) {
                session = session == null ? Session.openRecovering(client, TTL) : session;
                report = InternalSessions.startKey(session, key, value, false, key.toUtf8() + ".fence/");
            } else if (report != null && !value.equals(written)) {
                report.update(value);
            }
        }
        written = value;
    }

    private Optional<String> healthProblem() {
        try {
            return target.healthProblem();
        } catch (RuntimeException failure) {
            return Optional.of("the health check threw an exception: " + failure);
        }
    }

    private synchronized void withdraw() {
        if (session != null) {
            session.close();
        }
        if (report != null) {
            report.close();
        }
        session = null;
        report = null;
    }

    @Override
    public void close() {
        thread.shutdownNow();
        withdraw();
    }
}
