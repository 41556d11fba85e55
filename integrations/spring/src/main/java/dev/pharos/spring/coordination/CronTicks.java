package dev.pharos.spring.coordination;

import java.lang.reflect.Method;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.Schedules;
import org.springframework.scheduling.support.CronExpression;
import org.springframework.scheduling.support.ScheduledMethodRunnable;
import org.springframework.util.StringUtils;
import org.springframework.util.StringValueResolver;

/**
 * Identifies the ticks of a cron job, so that all instances agree on them although their clocks differ.
 *
 * @param id distinguishes the job from others of its bean, and from earlier schedules
 */
record CronTicks(String id, String methodName, List<Schedule> schedules, boolean isAsync) {
    /** Timers do not follow corrections of the wall clock, so they may fire this much too early. */
    private static final Duration MAX_EARLY = Duration.ofSeconds(5);

    record Schedule(CronExpression cron, ZoneId zone) {}

    /** Returns empty unless all schedules of the method are cron expressions. */
    static Optional<CronTicks> of(Method method, Class<?> beanClass, StringValueResolver placeholders) {
        Set<Scheduled> all =
                AnnotatedElementUtils.findMergedRepeatableAnnotations(method, Scheduled.class, Schedules.class);
        List<Schedule> schedules = new ArrayList<>();
        for (Scheduled scheduled : all) {
            String cron = placeholders.resolveStringValue(scheduled.cron());
            String zone = placeholders.resolveStringValue(scheduled.zone());
            if (!StringUtils.hasText(cron)) {
                return Optional.empty();
            }
            if (!cron.equals(Scheduled.CRON_DISABLED)) {
                schedules.add(new Schedule(
                        CronExpression.parse(cron),
                        StringUtils.hasText(zone)
                                ? StringUtils.parseTimeZoneString(zone).toZoneId()
                                : ZoneId.systemDefault()));
            }
        }
        String id = method.getName() + "."
                + Integer.toHexString(schedules.stream()
                        .map(one -> one.cron().toString())
                        .toList()
                        .hashCode());
        boolean isAsync = AnnotatedElementUtils.hasAnnotation(method, Async.class)
                || AnnotatedElementUtils.hasAnnotation(beanClass, Async.class);
        return schedules.isEmpty()
                ? Optional.empty()
                : Optional.of(new CronTicks(id, method.getName(), schedules, isAsync));
    }

    String jobOf(String bean) {
        return bean + "." + id;
    }

    /** A call by the application itself belongs to no tick. With {@code @Async}, the caller is unknown. */
    boolean isCalledByScheduler() {
        return isAsync
                || StackWalker.getInstance().walk(frames -> {
                    String called = "";
                    for (StackWalker.StackFrame frame : frames.toList()) {
                        if (frame.getClassName().equals(ScheduledMethodRunnable.class.getName())) {
                            return called.equals(methodName);
                        }
                        called = frame.getMethodName();
                    }
                    return false;
                });
    }

    /** Returns the end of the tick that has fired at this time, which is the start of the next one. */
    Instant endOfTickAt(Instant now) {
        Instant next = after(now);
        Duration ahead = Duration.between(now, next);
        // A timer is far more often late than early, so only the last tenth of an interval counts as early.
        boolean isEarly = ahead.compareTo(MAX_EARLY) < 0
                && after(next.minus(ahead.multipliedBy(10))).equals(next);
        return isEarly ? after(next) : next;
    }

    private Instant after(Instant time) {
        return schedules.stream()
                .flatMap(one -> Stream.ofNullable(one.cron().next(time.atZone(one.zone()))))
                .map(ZonedDateTime::toInstant)
                .min(Comparator.naturalOrder())
                .orElse(Instant.MAX);
    }
}
