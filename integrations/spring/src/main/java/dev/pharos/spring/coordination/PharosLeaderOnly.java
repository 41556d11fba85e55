package dev.pharos.spring.coordination;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a method only in the application instance that is the leader, and skips the method in all other instances. The
 * method must not return a value.
 *
 * <pre>{@code
 * @Scheduled(fixedDelay = 1000)
 * @PharosLeaderOnly
 * public void sendReminders() { ... }
 * }</pre>
 *
 * <p>An instance remains the leader until it stops or loses its session. As with {@code @Transactional}, a call from
 * the same object is not intercepted. A running method is not stopped if the instance loses the leadership, so protect
 * its writes with {@link Leaderships#held}.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface PharosLeaderOnly {
    /** The name of the election, which may contain placeholders. By default, {@code spring.application.name}. */
    String value() default "";
}
