package dev.pharos.formats.registry;

import dev.pharos.wire.internal.GoDuration;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The settings of a service for failover between sites. Invalid settings are treated as missing.
 *
 * @param isExported whether other sites may copy the service
 * @param order the sites that receive calls, in order of preference, including {@link SiteShare#LOCAL}
 * @param minInstances how many available instances this site needs to keep all its calls, or 0 if not set
 * @param isDrained whether this site receives calls only if no other site can take them
 * @param returnTime how long a site takes to get all its calls back
 */
public record FailoverPolicy(
        boolean isExported, List<String> order, int minInstances, boolean isDrained, Duration returnTime) {
    /** The setting that {@code pharos sites drain} writes. */
    public static final String DRAINED = "site-drained";

    /** The maximum load of preferred instances, as a multiple of their usual number of calls, as in Envoy. */
    public static final double MAX_LOAD_FACTOR = 1.4;

    private static final Duration DEFAULT_RETURN_TIME = Duration.ofSeconds(30);
    private static final int MAX_SITES = 8;

    private record Rule(String description, Predicate<String> test) {}

    private static final Rule SWITCH = new Rule("true or false", Set.of("true", "false")::contains);
    private static final Map<String, Rule> RULES = Map.of(
            "export",
            SWITCH,
            DRAINED,
            SWITCH,
            "home",
            new Rule("a site name, such as eu-1", SiteKeys::isName),
            "failover",
            new Rule("a list of up to " + MAX_SITES + " site names, such as eu-1,us-1", FailoverPolicy::isSiteList),
            "min-instances",
            new Rule("an integer between 1 and 9999999", text -> text.matches("[1-9]\\d{0,6}")),
            "return-time",
            new Rule("a duration, such as 0s, 30s or 5m", text -> text.matches("\\d{1,4}[smh]")));

    private static boolean isSiteList(String text) {
        List<String> names = List.of(text.split(",", MAX_SITES + 1));
        return names.size() <= MAX_SITES && names.stream().allMatch(SiteKeys::isName);
    }

    /** Returns the names of the settings that concern sites. */
    public static Set<String> settingNames() {
        return RULES.keySet();
    }

    /**
     * Returns the reason why a setting is invalid. The result is empty if the setting is valid or does not concern
     * sites.
     */
    public static Optional<String> findError(String name, String value) {
        return Optional.ofNullable(RULES.get(name))
                .filter(rule -> !rule.test().test(value))
                .map(rule -> name + " must be " + rule.description() + ": " + value);
    }

    public static FailoverPolicy of(ServiceSettings settings) {
        Function<String, Optional<String>> valid = name ->
                settings.get(name).filter(value -> findError(name, value).isEmpty());
        Set<String> order = new LinkedHashSet<>();
        valid.apply("home").ifPresent(order::add);
        order.add(SiteShare.LOCAL);
        valid.apply("failover").ifPresent(names -> order.addAll(List.of(names.split(",", -1))));
        return new FailoverPolicy(
                valid.apply("export").map(Boolean::parseBoolean).orElse(false),
                List.copyOf(order),
                valid.apply("min-instances").map(Integer::parseInt).orElse(0),
                valid.apply(DRAINED).map(Boolean::parseBoolean).orElse(false),
                valid.apply("return-time").map(GoDuration::parse).orElse(DEFAULT_RETURN_TIME));
    }

    /** Returns whether calls may go to other sites. */
    public boolean usesOtherSites() {
        return order.size() > 1;
    }
}
