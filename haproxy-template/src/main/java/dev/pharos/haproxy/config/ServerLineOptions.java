package dev.pharos.haproxy.config;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** The options of a server, such as {@code check inter 2s weight 10}. Immutable. */
public record ServerLineOptions(Map<String, List<String>> settings) {
    static final ServerLineOptions NONE = new ServerLineOptions(Map.of());

    private static final Map<String, String> OPPOSITES = Map.of("enabled", "disabled", "stick", "non-stick");

    /** Options that {@code no-} removes. For all others, {@code no-} is an option itself. */
    private static final Set<String> SWITCHES = Set.of("""
            agent-check backup check check-send-proxy check-ssl send-proxy send-proxy-v2
            send-proxy-v2-ssl send-proxy-v2-ssl-cn ssl tfo verifyhost""".split("\\s"));

    /**
     * The options without a value (HAProxy configuration manual, 5.2). All others have one, unless they begin with
     * {@code no-}; {@code usesrc} and {@code interface} count as separate options.
     */
    private static final Set<String> WITHOUT_VALUE = Set.of("""
            agent-check allow-0rtt backup check check-pool-conn-name check-reuse-pool check-send-proxy
            check-ssl check-via-socks4 disabled enabled force-sslv3 force-tlsv10 force-tlsv11
            force-tlsv12 force-tlsv13 non-stick send-proxy send-proxy-v2 send-proxy-v2-ssl
            send-proxy-v2-ssl-cn ssl ssl-reuse sslv3 stick tfo tls-tickets tlsv10 tlsv11 tlsv12 tlsv13""".split("\\s"));

    /** Returns these options, overridden by the given ones. */
    ServerLineOptions with(List<String> words) {
        Map<String, List<String>> more = new LinkedHashMap<>(settings);
        int next = 0;
        while (next < words.size()) {
            String word = words.get(next);
            boolean hasValue = !word.startsWith("no-") && !WITHOUT_VALUE.contains(word);
            int end = Math.min(words.size(), next + (hasValue ? 2 : 1));
            put(more, word, List.copyOf(words.subList(next + 1, end)));
            next = end;
        }
        return new ServerLineOptions(Collections.unmodifiableMap(more));
    }

    private static void put(Map<String, List<String>> settings, String word, List<String> values) {
        boolean denies = word.startsWith("no-");
        String plain = denies ? word.substring("no-".length()) : word;
        settings.remove(plain);
        settings.remove("no-" + plain);
        if (OPPOSITES.containsKey(word)) {
            settings.remove(OPPOSITES.get(word));
        } else if (!denies || !SWITCHES.contains(plain)) {
            settings.put(word, values);
        }
    }

    public boolean has(String word) {
        return settings.containsKey(word);
    }

    /** Returns the first value of this option. */
    public Optional<String> value(String word) {
        return Optional.ofNullable(settings.get(word))
                .flatMap(values -> values.stream().findFirst());
    }

    /** Returns the names of the options, without their values. */
    public Set<String> words() {
        return Set.copyOf(settings.keySet());
    }

    /** Returns the names of options that only one side has or whose values differ, sorted alphabetically. */
    public Set<String> differing(ServerLineOptions other) {
        Set<String> differing = new TreeSet<>(settings.keySet());
        differing.addAll(other.settings.keySet());
        differing.removeIf(word -> Objects.equals(settings.get(word), other.settings.get(word)));
        return differing;
    }

    /** Returns the names and values of all options except these. */
    public List<String> without(Set<String> unwanted) {
        List<String> all = new ArrayList<>();
        settings.forEach((word, values) -> {
            if (!unwanted.contains(word)) {
                all.add(word);
                all.addAll(values);
            }
        });
        return all;
    }

    @Override
    public String toString() {
        return String.join(" ", without(Set.of()));
    }
}
