package dev.pharos.recipes.config;

import dev.pharos.formats.internal.config.ConfigEntry;
import dev.pharos.formats.internal.config.ConfigFormat;
import dev.pharos.recipes.InvalidValueException;
import dev.pharos.recipes.internal.config.ConfigScope;
import dev.pharos.wire.internal.GoDuration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The immutable properties of a configuration, with names such as {@code db.pool.size}. If a value has the wrong type,
 * the getter throws an {@link InvalidValueException} that names the key.
 */
public final class ConfigValues {
    private static final Pattern GROUP = Pattern.compile("\\(([^()]*)\\)");
    private static final String TRUE = "?true";
    private static final String ON_PROFILE = "spring.config.activate.on-profile";

    private final SortedMap<String, String> values = new TreeMap<>();
    private final Map<String, String> keys = new HashMap<>();

    ConfigValues(List<ConfigScope> scopes, List<String> profiles, SortedMap<String, ConfigEntry> files) {
        for (ConfigScope scope : scopes) {
            for (String key : scope.files()) {
                ConfigEntry file = files.get(key);
                if (file != null) {
                    ConfigFormat.of(key).orElseThrow().parse(key, file.value()).stream()
                            .filter(document -> isActive(document, profiles))
                            .forEach(document -> add(key, document));
                }
            }
            files.forEach((key, entry) -> {
                if (scope.isSingle(key) && !key.endsWith("/")) {
                    add(key, Map.of(scope.propertyOf(key), entry.value().toUtf8()));
                }
            });
        }
    }

    /** The files are shared with Spring applications, so a document may apply only to some profiles. */
    private static boolean isActive(Map<String, String> document, List<String> profiles) {
        List<String> expressions = document.entrySet().stream()
                .filter(property -> property.getKey().startsWith(ON_PROFILE))
                .map(Map.Entry::getValue)
                .toList();
        return expressions.isEmpty() || expressions.stream().anyMatch(expression -> matches(expression, profiles));
    }

    /** Evaluates a profile expression such as {@code (eu | us) & !test}, innermost parentheses first. */
    private static boolean matches(String expression, List<String> profiles) {
        String rest = expression;
        for (Matcher group = GROUP.matcher(rest); group.find(); group = GROUP.matcher(rest)) {
            rest = group.replaceFirst(matches(group.group(1), profiles) ? TRUE : "?false");
        }
        return Stream.of(rest.split("[,|]"))
                .anyMatch(all -> Stream.of(all.split("&")).allMatch(term -> {
                    String name = term.replace("!", "").strip();
                    return term.contains("!") != (name.equals(TRUE) || profiles.contains(name));
                }));
    }

    /** A list replaces an earlier one as a whole. */
    private void add(String key, Map<String, String> document) {
        for (String name : document.keySet()) {
            String list = name.replaceFirst("\\[\\d+].*", "");
            values.remove(list);
            values.subMap(list + "[0", list + "[:").clear();
        }
        values.putAll(document);
        document.keySet().forEach(name -> keys.put(name, key));
    }

    /** Returns all properties. The elements of a list have names such as {@code hosts[0]}. */
    public Map<String, String> asMap() {
        return Collections.unmodifiableMap(values);
    }

    /** Returns a required property. Throws an {@link InvalidValueException} if the property is not set. */
    public String getString(String name) {
        return get(name, text -> text).orElseThrow(() -> invalid(name, "this required property is not set", null));
    }

    public String getString(String name, String fallback) {
        return values.getOrDefault(name, fallback);
    }

    public int getInt(String name, int fallback) {
        return get(name, "a whole number", Integer::valueOf).orElse(fallback);
    }

    public long getLong(String name, long fallback) {
        return get(name, "a whole number", Long::valueOf).orElse(fallback);
    }

    public double getDouble(String name, double fallback) {
        return get(name, "a number", Double::valueOf).orElse(fallback);
    }

    public boolean getBoolean(String name, boolean fallback) {
        return get(name, "true or false", text -> switch (text.toLowerCase(Locale.ROOT)) {
                    case "true", "yes", "on" -> true;
                    case "false", "no", "off" -> false;
                    default -> throw new IllegalArgumentException();
                })
                .orElse(fallback);
    }

    /** Returns a duration, which is written like {@code 250ms} or {@code 1h30m}. */
    public Duration getDuration(String name, Duration fallback) {
        return get(name, "a duration such as 30s", GoDuration::parse).orElse(fallback);
    }

    /** Returns the elements of a list or of a comma-separated value. The list is empty if the property is not set. */
    public List<String> getList(String name) {
        List<String> elements = new ArrayList<>();
        while (values.containsKey(name + "[" + elements.size() + "]")) {
            elements.add(getString(name + "[" + elements.size() + "]"));
        }
        return elements.isEmpty()
                ? Stream.of(getString(name, "").split(","))
                        .map(String::strip)
                        .filter(part -> !part.isEmpty())
                        .toList()
                : List.copyOf(elements);
    }

    /**
     * Returns a property converted by a parser, as in {@code get("db.url", URI::create)}. The parser may throw an
     * exception to reject the value.
     */
    public <T> Optional<T> get(String name, Function<String, T> parser) {
        try {
            return Optional.ofNullable(values.get(name)).map(parser);
        } catch (RuntimeException wrong) {
            throw invalid(name, name + " is invalid: " + wrong.getMessage(), wrong);
        }
    }

    private <T> Optional<T> get(String name, String type, Function<String, T> parser) {
        try {
            return Optional.ofNullable(values.get(name)).map(String::strip).map(parser);
        } catch (RuntimeException wrong) {
            throw invalid(name, name + " must be " + type, wrong);
        }
    }

    private InvalidValueException invalid(String name, String reason, @Nullable Throwable cause) {
        return new InvalidValueException(keys.getOrDefault(name, name) + ": " + reason, cause);
    }
}
