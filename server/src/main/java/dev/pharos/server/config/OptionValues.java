package dev.pharos.server.config;

import com.google.common.primitives.Ints;
import dev.pharos.kvstore.cluster.ServerUrl;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The explicit values of options, as strings by flag name, and the defaults of all other options. Owned by the thread
 * that reads the configuration.
 */
final class OptionValues {
    private final FlagTable table;
    private final Map<String, String> explicit = new LinkedHashMap<>();

    OptionValues(FlagTable table) {
        this.table = table;
    }

    /**
     * Sets a value, which replaces an earlier one.
     *
     * @throws InvalidOptionException if the value has the wrong syntax
     */
    void set(String name, String value) {
        type(name).check(value);
        explicit.put(name, value);
    }

    /** Sets a value whose syntax is already checked, or is left to {@link OptionValidator}. */
    void setUnchecked(String name, String value) {
        explicit.put(name, value);
    }

    boolean isSet(String name) {
        return explicit.containsKey(name);
    }

    Map<String, String> explicitValues() {
        return explicit;
    }

    String text(String name) {
        Flag flag = table.current().get(name);
        return explicit.getOrDefault(name, flag == null ? "" : flag.defaultValue());
    }

    boolean isTrue(String name) {
        return GoText.parseBoolean(text(name));
    }

    long longValue(String name) {
        return type(name).parseInteger(text(name));
    }

    /** An integer, limited to the range of an int. */
    int intValue(String name) {
        return Ints.saturatedCast(longValue(name));
    }

    Duration duration(String name) {
        return DurationOption.parse(text(name));
    }

    /** A duration, or a default if it is zero. */
    Duration duration(String name, Duration defaultValue) {
        Duration value = duration(name);
        return value.isZero() ? defaultValue : value;
    }

    boolean hasText(String name) {
        return !text(name).isEmpty();
    }

    Optional<String> nonEmpty(String name) {
        return Optional.of(text(name)).filter(value -> !value.isEmpty());
    }

    List<ServerUrl> urls(String name) {
        String value = text(name);
        return value.isEmpty() ? List.of() : FlagType.parseUrls(value);
    }

    List<String> names(String name) {
        return Stream.of(text(name).split(",", -1))
                .filter(each -> !each.isBlank())
                .map(String::strip)
                .distinct()
                .toList();
    }

    private FlagType type(String name) {
        return table.type(name)
                .orElseThrow(() -> new InvalidOptionException("flag provided but not defined: -" + name));
    }
}
