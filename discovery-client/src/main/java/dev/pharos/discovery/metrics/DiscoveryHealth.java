package dev.pharos.discovery.metrics;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Describes how up to date the application's view of each service is, for display on a health page.
 *
 * <p>Do not restart the application or take it out of service because its view is stale. The cached instances still
 * work, and an outage of the registry would otherwise stop all applications at once.
 *
 * @param services the state of each service, by name
 */
public record DiscoveryHealth(Map<String, ServiceStats> services) {
    public DiscoveryHealth {
        services = Collections.unmodifiableMap(new TreeMap<>(services));
    }

    /** Returns whether the data of every service is no older than the limit. A good limit is 30 seconds. */
    public boolean isFresh(Duration limit) {
        return services.values().stream().noneMatch(stats -> stats.age().compareTo(limit) > 0);
    }

    /** Returns one line for each problem, or an empty list if there are no problems. */
    public List<String> problems(Duration limit) {
        List<String> problems = new ArrayList<>();
        services.forEach((name, stats) -> {
            if (stats.age().compareTo(limit) > 0) {
                problems.add(
                        name + ": the registry last responded " + stats.age().toSeconds() + " s ago");
            }
            if (stats.preserved() > 0) {
                problems.add(name + ": " + stats.preserved() + " of " + stats.instances()
                        + " instances are lost but kept by self-preservation, because too many were lost at once");
            }
            if (stats.available() == 0) {
                problems.add(name + ": none of " + stats.instances() + " instances is available");
            }
        });
        return List.copyOf(problems);
    }
}
