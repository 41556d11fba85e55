package dev.pharos.haproxy.registry;

import static java.util.Map.entry;

import dev.pharos.formats.registry.ServiceSettings;
import dev.pharos.runtime.text.TerminalText;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The types of the settings of a service. HAProxy accepts every combination of values that have their type, and none of
 * them can end a word or a line where a template doesn't expect it. Other settings must be a {@link #isWord word}.
 */
public final class SettingTypes {
    /** The services that may take requests for the name and the hosts of this one. */
    public static final String SHARE_WITH = "share-with";

    private static final int MAX_CHARS = 255;
    private static final int MAX_ITEMS = 100;
    private static final int MAX_SHOWN_CHARS = 40;

    /** HAProxy counts milliseconds in 31 bits. */
    private static final long MAX_MILLIS = 24 * 86_400_000L;

    private static final Map<String, Long> MILLIS =
            Map.of("", 1L, "ms", 1L, "s", 1000L, "m", 60_000L, "h", 3_600_000L, "d", 86_400_000L);

    private static final Pattern DURATION = Pattern.compile("(\\d{1,10})(ms|s|m|h|d|)");
    private static final Pattern ADDRESS = Pattern.compile("(?:(?:\\*|([\\d.]+)|\\[(.*:.*)]|):)?([1-9]\\d{0,4})");
    private static final Pattern SEPARATOR = Pattern.compile("[,\\s]+");
    private static final String PATH = "/([\\w.~/:@=+-]|%\\p{XDigit}{2})*";
    private static final String HTTP_BALANCE = "uri( whole| path-only| (len|depth) [1-9]\\d{0,3}){0,4}"
            + "|url_param [\\w.-]+( check_post)?|hdr\\([\\w-]+\\)( use_domain_only)?";

    /** Without {@code static-rr}: with many servers, HAProxy stalls while it computes that algorithm's table. */
    private static final String BALANCE =
            "roundrobin|leastconn|first|source|random(\\([1-9]\\))?|rdp-cookie(\\([\\w-]+\\))?";

    private static final Type WORD = new Type("one word of letters, digits and ._-:/@=+,", SettingTypes::isWord);
    private static final Type TIMEOUT = duration(1);
    private static final Type RAW = new Type("allowed", any -> false);

    private static final Map<String, Type> TYPES = Map.ofEntries(
            entry("mode", oneOf("http", "grpc", "tcp")),
            entry(Claim.PORT, new Type("a port, or an IP address with a port", SettingTypes::isAddress)),
            entry(Claim.HOSTS, matching("hosts, each with an optional path", "[\\w-]+(\\.[\\w-]+)*(" + PATH + ")?")),
            entry(SHARE_WITH, WORD),
            entry("route", oneOf("on", "off")),
            entry("balance", matching("an algorithm such as leastconn", BALANCE + "|" + HTTP_BALANCE)),
            entry("sticky", oneOf("cookie", "source", "off")),
            entry("check", oneOf("tcp", "http", "grpc", "off")),
            entry("check-path", matching("a path", PATH + "(\\?([\\w.~/:@=+&,-]|%\\p{XDigit}{2})*)?")),
            entry("check-status", new Type("status codes such as 200,300-399", SettingTypes::isStatusList)),
            entry("check-service", matching("the name of a gRPC service", "[\\w./-]{1,100}")),
            entry("check-every", duration(100)),
            entry("rise", number(1, 1000)),
            entry("fall", number(1, 1000)),
            entry("timeout-connect", TIMEOUT),
            entry("timeout-server", TIMEOUT),
            entry("timeout-client", TIMEOUT),
            entry("timeout-queue", TIMEOUT),
            entry("timeout-tunnel", TIMEOUT),
            entry("maxconn", number(0, 1_000_000)),
            entry("slow-start", duration(0)),
            entry("frontend-lines", RAW),
            entry("backend-lines", RAW),
            entry("server-options", RAW));

    /** The narrower types for {@code mode=tcp}. */
    private static final Map<String, Type> TCP_TYPES = Map.of(
            "balance", matching("an algorithm for TCP, such as leastconn", BALANCE),
            "sticky", oneOf("source", "off"));

    private record Type(String description, Predicate<String> test) {
        boolean accepts(String value) {
            return value.length() <= MAX_CHARS && test.test(value);
        }
    }

    private SettingTypes() {}

    /**
     * Returns the settings that have their type. Lists keep their valid items, separated by commas.
     *
     * @param onIgnored gets a sentence for each setting that is left out or shortened
     */
    public static ServiceSettings check(String service, ServiceSettings settings, Consumer<String> onIgnored) {
        Map<String, Type> narrower = settings.get("mode").orElse("").equals("tcp") ? TCP_TYPES : Map.of();
        Map<String, String> valid = new TreeMap<>();
        settings.values().forEach((name, value) -> {
            Type type = narrower.getOrDefault(name, TYPES.getOrDefault(name, WORD));
            if (!isWord(name)) {
                onIgnored.accept("a setting is ignored: its name must be " + WORD.description());
            } else if (name.equals(Claim.HOSTS) || name.equals(SHARE_WITH)) {
                List<String> all = items(value);
                List<String> kept =
                        all.stream().filter(type::accepts).limit(MAX_ITEMS).toList();
                valid.put(name, String.join(",", kept));
                if (kept.size() < all.size()) {
                    String example = all.stream()
                            .filter(item -> !kept.contains(item))
                            .findFirst()
                            .orElse(all.get(all.size() - 1));
                    onIgnored.accept(
                            "some items of the setting %s are ignored, such as %s: the limit is %d, and they must be %s"
                                    .formatted(name, quote(example), MAX_ITEMS, type.description()));
                }
            } else if (type.accepts(value)) {
                valid.put(name, value);
            } else if (!value.isEmpty()) {
                onIgnored.accept("the setting %s is ignored: %s".formatted(name, explain(service, type, value)));
            }
        });
        return new ServiceSettings(valid);
    }

    /** Returns the setting that an unknown name resembles. This is only a hint, because templates may use any name. */
    public static Optional<String> findIntended(String name) {
        return TerminalText.findIntended(name, TYPES.keySet());
    }

    /** Doesn't show the values of raw and unknown settings, which may have passwords. */
    private static String explain(String service, Type type, String value) {
        if (type.equals(RAW)) {
            return "it requires --allow-raw-settings " + service
                    + ", which lets any user who can write these settings run commands on the proxy's machine";
        }
        return "it must be " + type.description() + (type.equals(WORD) ? "" : ", not " + quote(value));
    }

    /** Returns the start of a value, without characters that mean something to a terminal or in markup. */
    private static String quote(String value) {
        String start = value.length() > MAX_SHOWN_CHARS ? value.substring(0, MAX_SHOWN_CHARS) + "..." : value;
        return '"' + start.replaceAll("[^\\w .:/@=+,*()\\[\\]-]", "?") + '"';
    }

    /** Splits the value of a list. */
    public static List<String> items(String value) {
        return SEPARATOR.splitAsStream(value).filter(item -> !item.isEmpty()).toList();
    }

    /** Returns whether a string is one short word, without any character that quotes, expands or ends something. */
    public static boolean isWord(String text) {
        return !text.isEmpty()
                && text.length() <= MAX_CHARS
                && text.chars().allMatch(one -> Character.isLetterOrDigit(one) || "._-:/@=+,".indexOf(one) >= 0);
    }

    private static Type oneOf(String... values) {
        return new Type("one of " + String.join(", ", values), List.of(values)::contains);
    }

    private static Type matching(String description, String pattern) {
        return new Type(description, Pattern.compile(pattern).asMatchPredicate());
    }

    private static Type number(int min, int max) {
        return new Type(
                "a number from " + min + " to " + max,
                text -> text.matches("\\d{1,9}") && Integer.parseInt(text) >= min && Integer.parseInt(text) <= max);
    }

    private static Type duration(long minMillis) {
        return new Type("a duration from " + minMillis + "ms to 24d, such as 30s", text -> {
            Matcher parts = DURATION.matcher(text);
            long millis =
                    parts.matches() ? Long.parseLong(parts.group(1)) * MILLIS.getOrDefault(parts.group(2), 1L) : -1;
            return millis >= minMillis && millis <= MAX_MILLIS;
        });
    }

    private static boolean isAddress(String text) {
        Matcher parts = ADDRESS.matcher(text);
        if (!parts.matches()) {
            return false;
        }
        String host = parts.group(1) != null ? parts.group(1) : parts.group(2);
        return Integer.parseInt(parts.group(3)) <= 65_535
                && (host == null || HostResolver.parseAddress(host).isPresent());
    }

    private static boolean isStatusList(String text) {
        return List.of(text.split(",", -1)).stream()
                .allMatch(range -> range.matches("[1-5]\\d\\d(-[1-5]\\d\\d)?")
                        && range.substring(0, 3).compareTo(range.substring(range.length() - 3)) <= 0);
    }
}
