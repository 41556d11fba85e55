package dev.pharos.server.observation.metrics;

import dev.pharos.server.observation.metrics.instrument.Counter;
import dev.pharos.server.observation.metrics.instrument.LabelledMetric;
import io.grpc.Metadata;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Counts requests of one type by the API version that the client sends. To bound the number of series, implausible
 * versions, and all versions after the first hundred, are counted as {@code unknown}. Thread-safe.
 */
final class ClientVersionCounter {
    static final int MAX_VERSIONS = 100;

    private static final Metadata.Key<String> VERSION =
            Metadata.Key.of("client-api-version", Metadata.ASCII_STRING_MARSHALLER);
    private static final Pattern PLAUSIBLE = Pattern.compile("[\\x20-\\x7e]{1,32}");

    private final String type;
    private final LabelledMetric<Counter> counters;
    private final Counter unknown;

    /** May exceed the limit slightly when several threads add a version at the same time. */
    private final ConcurrentHashMap<String, Counter> byVersion = new ConcurrentHashMap<>();

    ClientVersionCounter(LabelledMetric<Counter> counters, String type) {
        this.type = type;
        this.counters = counters;
        this.unknown = counters.with(type, "unknown");
    }

    void count(Metadata headers) {
        String version = headers.get(VERSION);
        counter(version).increment();
    }

    private Counter counter(@Nullable String version) {
        if (version == null) {
            return unknown;
        }
        Counter counter = byVersion.get(version);
        return counter == null ? add(version) : counter;
    }

    private Counter add(String version) {
        if (byVersion.size() >= MAX_VERSIONS || !PLAUSIBLE.matcher(version).matches()) {
            return unknown;
        }
        return byVersion.computeIfAbsent(version, text -> counters.with(type, text));
    }
}
