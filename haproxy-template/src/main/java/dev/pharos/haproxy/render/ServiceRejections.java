package dev.pharos.haproxy.render;

import dev.pharos.formats.registry.DiscoveryKeys.ParsedKey;
import dev.pharos.haproxy.registry.SettingTypes;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Collects what each service is denied, and why. Reasons are limited to one short line. Not thread-safe. */
public final class ServiceRejections {
    private static final int MAX_CHARS = 1000;
    private static final int MAX_NAME_CHARS = 100;

    private final Map<String, String> reasons = new HashMap<>();

    public ServiceRejections add(String service, String reason) {
        reasons.merge(
                show(service),
                shorten(reason, MAX_CHARS).replaceAll("\\p{Cc}+", " "),
                (known, more) -> shorten(known + "; " + more, MAX_CHARS));
        return this;
    }

    /** Adds a key whose value can't be decoded. */
    public ServiceRejections add(ParsedKey malformed) {
        String what = malformed.keyType().name().toLowerCase(Locale.ROOT) + " " + show(malformed.id());
        return add(
                malformed.service(), "the value of its " + what.strip() + " is ignored: it is malformed or too large");
    }

    public ServiceRejections addAll(Map<String, String> byService) {
        byService.forEach(this::add);
        return this;
    }

    /** Returns the reasons by service. */
    public SortedMap<String, String> toMap() {
        return new TreeMap<>(reasons);
    }

    /** Returns a name from the registry as it may appear in a message. */
    static String show(String name) {
        return name.isEmpty() || SettingTypes.isWord(name) ? name : SafeNames.of(shorten(name, MAX_NAME_CHARS));
    }

    private static String shorten(String text, int chars) {
        return text.length() <= chars ? text : text.substring(0, chars) + "...";
    }
}
