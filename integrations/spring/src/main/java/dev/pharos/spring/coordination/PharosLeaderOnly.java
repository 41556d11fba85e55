package dev.pharos.spring.coordination;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a method only in the instance that leads, and skips it in all others. The method must return nothing.
 *
 * <pre>{@code
 * @Scheduled(fixedDelay = 1000)
 * @PharosLeaderOnly
 * public void sendReminders() { ... }
 * }</pre>
 *
 * <p>An instance leads until it stops or loses its session. As with {@code @Transactional}, a call from the same object
 * isn't intercepted. A method that loses the leadership isn't stopped. Protect its writes with
 * {@link Leaderships#held}.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface PharosLeaderOnly {
    /** The name of the election, which may contain placeholders. By default, {@code spring.application.name}. */
    String value() default "";
}
