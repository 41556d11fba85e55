package dev.pharos.haproxy.config;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** The options of a server, such as {@code check inter 2s weight 10}. Immutable. */
public final class ServerLineOptions {
    static final ServerLineOptions NONE = new ServerLineOptions(Map.of());

    private static final Map<String, String> OPPOSITES = Map.of("enabled", "disabled", "stick", "non-stick");

    /** Options that {@code no-} removes. For all others, {@code no-} is an option itself. */
    private static final Set<String> SWITCHES = Set.of(
            "agent-check",
            "backup",
            "check",
            "check-send-proxy",
            "check-ssl",
            "send-proxy",
            "send-proxy-v2",
            "send-proxy-v2-ssl",
            "send-proxy-v2-ssl-cn",
            "ssl",
            "tfo",
            "verifyhost");

    private final Map<String, List<String>> settings;

    private ServerLineOptions(Map<String, List<String>> settings) {
        this.settings = settings;
    }

    /** Returns these options, overridden by the given ones. */
    ServerLineOptions with(List<String> words) {
        Map<String, List<String>> more = new LinkedHashMap<>(settings);
        int next = 0;
        while (next < words.size()) {
            String word = words.get(next);
            int end = Math.min(words.size(), next + 1 + ServerOptionArity.values(word));
            put(more, word, List.copyOf(words.subList(next + 1, end)));
            next = end;
        }
        return new ServerLineOptions(more);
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
    public boolean equals(Object other) {
        return other instanceof ServerLineOptions same && settings.equals(same.settings);
    }

    @Override
    public int hashCode() {
        return settings.hashCode();
    }

    @Override
    public String toString() {
        return String.join(" ", without(Set.of()));
    }

    /** Knows how many values an option of a server has (HAProxy configuration manual, 5.2). */
    private static final class ServerOptionArity {
        private static final Set<String> ALONE = Set.of(
                "agent-check",
                "allow-0rtt",
                "backup",
                "check",
                "check-pool-conn-name",
                "check-reuse-pool",
                "check-send-proxy",
                "check-ssl",
                "check-via-socks4",
                "disabled",
                "enabled",
                "force-sslv3",
                "force-tlsv10",
                "force-tlsv11",
                "force-tlsv12",
                "force-tlsv13",
                "non-stick",
                "send-proxy",
                "send-proxy-v2",
                "send-proxy-v2-ssl",
                "send-proxy-v2-ssl-cn",
                "ssl",
                "ssl-reuse",
                "sslv3",
                "stick",
                "tfo",
                "tls-tickets",
                "tlsv10",
                "tlsv11",
                "tlsv12",
                "tlsv13");

        /** All others have one value; {@code usesrc} and {@code interface} count as separate options. */
        static int values(String word) {
            return word.startsWith("no-") || ALONE.contains(word) ? 0 : 1;
        }
    }
}
