package dev.pharos.samples.demo;

import dev.pharos.formats.registry.ServiceInstance;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;

/** The text of the page: roles of the members, state of the instances, and the last events. */
record StatusPage(DemoComponents components) {
    String text() {
        StringJoiner page = new StringJoiner("\n", "", "\n");
        page.add(components.client() + "   (press Ctrl-C to stop)").add("").add("registry");
        components
                .cluster()
                .roles()
                .forEach((name, role) ->
                        page.add("  %-10s %s".formatted(name, role.name().toLowerCase(Locale.ROOT))));
        Map<String, Long> rates = components.client().takeRates();
        for (ServiceProcesses processes : List.of(components.shop(), components.stock())) {
            page.add("").add(processes.view().name());
            for (ServiceInstance instance : processes.view().snapshot().instances()) {
                page.add("  %-10s %-10s %4d calls/s"
                        .formatted(instance.id(), processes.statusOf(instance), rates.getOrDefault(instance.id(), 0L)));
            }
        }
        List<String> statistics = components.frontend().lines();
        if (!statistics.isEmpty()) {
            page.add("").add("haproxy, to shop");
            statistics.forEach(page::add);
        }
        page.add("");
        components.log().events().forEach(page::add);
        return page.toString();
    }
}
