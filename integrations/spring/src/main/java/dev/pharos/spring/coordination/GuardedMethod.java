package dev.pharos.spring.coordination;

import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.Subscription;
import dev.pharos.recipes.lock.LockNotAcquiredException;
import dev.pharos.recipes.session.SessionLostException;
import dev.pharos.wire.internal.DurationText;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import org.aopalliance.intercept.MethodInvocation;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.core.KotlinDetector;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.env.Environment;
import org.springframework.core.log.LogMessage;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.Schedules;
import org.springframework.util.Assert;
import org.springframework.util.StringValueResolver;

/** A method with {@link PharosLocked}, {@link PharosLeaderOnly} or both. Immutable. */
final class GuardedMethod {
    private static final Log LOG = LogFactory.getLog(PharosLocked.class);

    private final Method method;
    private final boolean isScheduled;
    private final Optional<String> election;
    private final Optional<LockRule> lock;
    private final Optional<CronTicks> ticks;

    private record LockRule(LockName name, Duration waitFor, Duration holdAtLeast) {}

    /** @throws IllegalArgumentException if the annotations can't work on this method */
    GuardedMethod(Method method, Class<?> beanClass, Environment environment, StringValueResolver schedules) {
        this.method = method;
        this.ticks = CronTicks.of(method, beanClass, schedules);
        this.isScheduled = AnnotatedElementUtils.hasAnnotation(method, Scheduled.class)
                || AnnotatedElementUtils.hasAnnotation(method, Schedules.class);
        this.election = Optional.ofNullable(AnnotatedElementUtils.findMergedAnnotation(method, PharosLeaderOnly.class))
                .map(leader -> leader.value().isEmpty() ? "${spring.application.name}" : leader.value())
                .map(environment::resolveRequiredPlaceholders);
        this.lock = Optional.ofNullable(AnnotatedElementUtils.findMergedAnnotation(method, PharosLocked.class))
                .map(locked -> lockRule(locked, beanClass, environment));
        Class<?> result = method.getReturnType();
        Assert.isTrue(
                (method.getModifiers() & (Modifier.PRIVATE | Modifier.STATIC | Modifier.FINAL)) == 0,
                "the method must not be private, static or final");
        Assert.isTrue(
                election.isEmpty() || result == void.class,
                "the method must return void, because only the leader runs it");
        Assert.isTrue(
                !isAsynchronous(method),
                "the method is asynchronous and returns before its work is done;"
                        + " use DistributedLock.acquireAsync instead");
    }

    private static boolean isAsynchronous(Method method) {
        Class<?> result = method.getReturnType();
        return Future.class.isAssignableFrom(result)
                || result == Callable.class
                || result.getName().startsWith("org.springframework.web.context.request.async.")
                || ReactiveAdapterRegistry.getSharedInstance().getAdapter(result) != null
                || KotlinDetector.isSuspendingFunction(method);
    }

    static boolean isGuarded(Method method) {
        return AnnotatedElementUtils.hasAnnotation(method, PharosLocked.class)
                || AnnotatedElementUtils.hasAnnotation(method, PharosLeaderOnly.class);
    }

    /** Spring would take a plain number for milliseconds. */
    private static Duration duration(String text) {
        Assert.isTrue(!text.matches("0*[1-9]\\d*"), "the duration " + text + " needs a unit, as in " + text + "s");
        return DurationStyle.detectAndParse(text);
    }

    private LockRule lockRule(PharosLocked locked, Class<?> beanClass, Environment environment) {
        String name = environment.resolveRequiredPlaceholders(locked.value());
        Assert.hasText(name, "the name of the lock must not be empty");
        Duration waitFor = duration(environment.resolveRequiredPlaceholders(locked.waitFor()));
        Duration hold = duration(environment.resolveRequiredPlaceholders(locked.holdAtLeast()));

        Assert.isTrue(!waitFor.isNegative() && !hold.isNegative(), "waitFor and holdAtLeast must not be negative");
        Assert.isTrue(
                waitFor.isZero() || hold.isZero(),
                "waitFor and holdAtLeast cannot be combined, because a waiting caller would repeat the run");
        return new LockRule(new LockName(name, method, beanClass), waitFor, hold);
    }

    Optional<String> election() {
        return election;
    }

    /** The rest of a call. */
    interface Body {
        @Nullable
        Object run() throws Throwable;
    }

    @Nullable
    Object invoke(MethodInvocation call, String bean, NamedLocks locks, Leaderships leaderships) throws Throwable {
        return election.isEmpty()
                ? invokeLocked(call, bean, locks, leaderships)
                : leaderships.runIfLeader(election.get(), () -> invokeLocked(call, bean, locks, leaderships));
    }

    // The resource only unlocks.
    @SuppressWarnings("try")
    private @Nullable Object invokeLocked(MethodInvocation call, String bean, NamedLocks locks, Leaderships leaderships)
            throws Throwable {
        if (lock.isEmpty()) {
            return call.proceed();
        }
        String name = lock.get().name().evaluate(call);
        Optional<Instant> tick =
                ticks.filter(CronTicks::isCalledByScheduler).map(cron -> cron.endOfTickAt(Instant.now()));
        Lock named = locks.obtain(name);
        try {
            acquire(locks, named, name);
        } catch (LockNotAcquiredException | CallFailedException | SessionLostException notAcquired) {
            if (!isScheduled || method.getReturnType() != void.class) {
                throw notAcquired;
            } else if (notAcquired instanceof LockNotAcquiredException) {
                LOG.debug(LogMessage.format("Skipped a scheduled run: %s", notAcquired.getMessage()));
            } else {
                LOG.warn(LogMessage.format("Skipped a scheduled run of %s: %s", this, notAcquired.getMessage()));
            }
            return null;
        }
        // If the lock was lost, unlocking throws, because another caller may have run concurrently.
        try (Subscription unused = named::unlock) {
            // The leadership may have ended during the wait.
            if (isFollower(leaderships)
                    || tick.filter(end ->
                                    !locks.claimTick(name, ticks.orElseThrow().jobOf(bean), end))
                            .isPresent()) {
                LOG.debug(LogMessage.format("Skipped %s, because its leadership has ended or its tick has run", this));
                return null;
            }
            startMinimumHold(locks, name);
            return call.proceed();
        }
    }

    /** The hold starts before the work, so that it also survives a crash. The work runs even if the hold fails. */
    private void startMinimumHold(NamedLocks locks, String name) {
        Duration time = lock.orElseThrow().holdAtLeast();
        try {
            if (!time.isZero()) {
                locks.holdAtLeast(name, time);
            }
        } catch (CallFailedException failure) {
            LOG.warn(LogMessage.format(
                    "%s may run again before holdAtLeast has elapsed: %s", this, failure.getMessage()));
        }
    }

    private boolean isFollower(Leaderships leaderships) {
        return election.isPresent() && leaderships.held(election.get()).isEmpty();
    }

    private void acquire(NamedLocks locks, Lock named, String name) {
        Duration timeout = lock.orElseThrow().waitFor();
        if (!lock.orElseThrow().holdAtLeast().isZero()) {
            locks.endExpiredHold(name);
        }
        try {
            if (!named.tryLock(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS)) {
                throw new LockNotAcquiredException(this + " did not run, because the lock " + name
                        + (lock.orElseThrow().holdAtLeast().isZero()
                                ? " was held by another caller (waitFor is " + DurationText.of(timeout) + ")"
                                : " is held by another caller, or holdAtLeast of an earlier run has not elapsed"));
            }
        } catch (InterruptedException interruption) {
            Thread.currentThread().interrupt();
            throw new LockNotAcquiredException(this + " was interrupted while waiting for the lock " + name);
        }
    }

    @Override
    public String toString() {
        return method.getDeclaringClass().getSimpleName() + "." + method.getName();
    }
}
