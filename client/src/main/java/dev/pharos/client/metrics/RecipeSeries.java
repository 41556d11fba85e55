package dev.pharos.client.metrics;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.LongConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The time series of the recipes in one registry. Their number is bounded, whatever names an application uses.
 * Thread-safe.
 */
final class RecipeSeries {
    private static final int MAX_NAMES = 100;
    private static final String OTHER = "other";
    /** The owner of a lock, such as {@code apps/s3/locks/}, and the rest up to the first word that has a digit. */
    private static final Pattern BEFORE_ID =
            Pattern.compile("((?:[^/]+/[^/]+/(?:locks|semaphores)/)?+(?:\\D*[-_/:. ])?)\\D*+\\d");

    private final BiFunction<RecipeMeter, String, LongConsumer> factory;

    @GuardedBy("this")
    private final Map<RecipeMeter, Map<String, LongConsumer>> series = new EnumMap<>(RecipeMeter.class);

    RecipeSeries(BiFunction<RecipeMeter, String, LongConsumer> factory) {
        this.factory = factory;
    }

    void record(RecipeMeter meter, String name, long value) {
        String tag = switch (meter) {
            case LOCK_WAIT, LOCK_HOLD, LOCK_TIMEOUTS, LOCK_LOSSES -> withoutId(name);
            default -> name;
        };
        find(meter, tag).accept(value);
    }

    private static String withoutId(String name) {
        Matcher matcher = BEFORE_ID.matcher(name);
        return matcher.lookingAt() ? matcher.group(1) + "*" : name;
    }

    private synchronized LongConsumer find(RecipeMeter meter, String tag) {
        Map<String, LongConsumer> byTag = series.computeIfAbsent(meter, first -> new HashMap<>());
        return byTag.computeIfAbsent(
                byTag.size() < MAX_NAMES || byTag.containsKey(tag) ? tag : OTHER, added -> factory.apply(meter, added));
    }
}
