package dev.pharos.spring.coordination;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a method under a distributed lock, so that only one thread across all instances runs the method at a time.
 *
 * <pre>{@code
 * @PharosLocked(value = "order-#{#id}", waitFor = "10s")
 * public void ship(long id) { ... }
 * }</pre>
 *
 * <p>If the lock isn't acquired, a {@code @Scheduled} method skips this run, and any other method throws
 * {@link dev.pharos.recipes.lock.LockNotAcquiredException}. The lock is reentrant, and is held around the method's
 * transaction. As with {@code @Transactional}, a call from the same object isn't intercepted.
 *
 * <p>A running method is not stopped if it loses its lock, so protect its writes with {@link NamedLocks#held}. The call
 * then ends with a {@link dev.pharos.recipes.lock.LockLostException}.
 *
 * <p>A method with a cron schedule runs at most once for each tick across all instances.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface PharosLocked {
    /**
     * The name of the lock within this application. It may contain placeholders, and expressions in
     * <code>#{...}</code> that refer to the method's parameters.
     */
    String value();

    /** How long to wait for the lock, such as {@code 10s}. */
    String waitFor() default "0s";

    /**
     * The minimum time for which the lock stays held after it was acquired, even if the method returns or the
     * application stops earlier. This limits how often a job with a fixed rate or delay runs across all instances. This
     * attribute cannot be combined with {@link #waitFor}.
     */
    String holdAtLeast() default "0s";
}
