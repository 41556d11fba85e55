package dev.pharos.spring.messaging;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Calls a method for each item of a queue, or for each message of a topic.
 *
 * <pre>{@code
 * @PharosListener(queue = "mail", concurrency = "4")
 * public void send(Mail mail) { ... }
 * }</pre>
 *
 * <p>The first parameter receives the value, converted as {@link PharosMessaging} describes. An optional second
 * parameter receives the {@code ClaimedItem} or {@code TopicMessage}. If the method throws, the value is delivered
 * again.
 *
 * <p>Listeners start when all beans are ready, and keep the JVM alive. A shutdown waits for the calls in progress. All
 * attributes may contain placeholders.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface PharosListener {
    /** The name of a queue. Set either this attribute or {@link #topic}. */
    String queue() default "";

    /** The name of a topic. */
    String topic() default "";

    /**
     * The topic's consumer group, of which one member at a time receives the messages. By default, the application's
     * name.
     */
    String group() default "";

    /** The number of the queue's items that this instance processes at the same time. */
    String concurrency() default "1";

    /** The share that contains the queue or topic. By default, it belongs to the application. */
    String share() default "";
}
