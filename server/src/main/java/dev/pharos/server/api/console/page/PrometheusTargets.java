package dev.pharos.server.api.console.page;

import dev.pharos.formats.registry.InstanceAttributes;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.kvstore.auth.Access;
import dev.pharos.runtime.text.JsonBuilder;
import dev.pharos.server.api.console.page.PageRenderer.PageException;
import dev.pharos.server.api.console.page.RegistryReader.Instance;
import dev.pharos.wire.value.KeyRange;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The registered instances in the format of Prometheus' HTTP service discovery. Prometheus drops every target that a
 * response lacks, so a response is either complete or an error.
 */
final class PrometheusTargets {
    private static final String LABEL = "__meta_pharos_";
    private static final Pattern INVALID_IN_LABEL = Pattern.compile("[^a-zA-Z0-9_]");

    private PrometheusTargets() {}

    static String render(PageRequest request, long maxChars) {
        RegistryReader registry = new RegistryReader(request);
        Set<String> services =
                new LinkedHashSet<>(List.of(request.text("service").split(",", -1)));
        StringBuilder json = new StringBuilder("[");
        for (String service : services.contains("") ? Set.of("") : services) {
            KeyRange range = registry.rangeOf(service);
            if (!request.viewer().may(Access.READ, range)) {
                throw new PageException(
                        403, request.viewer().permissions().orElseThrow().explain(Access.READ, range.toShortString()));
            }
            registry.forEachInstance(service, instance -> {
                instance.registered()
                        .flatMap(own -> target(instance, own, request.text("port")))
                        .ifPresent(target ->
                                json.append(json.length() > 1 ? "," : "").append(target));
                if (json.length() > maxChars) {
                    throw new PageException(
                            503, "too many instances for one response; select services with ?service=NAME");
                }
                return true;
            });
        }
        if (request.keys().isOutOfTime()) {
            throw new PageException(503, "reading the instances timed out; select services with ?service=NAME");
        }
        return json.append(']').toString();
    }

    private static Optional<JsonBuilder> target(Instance instance, ServiceInstance own, String wantedPort) {
        Stream<String> portNames = wantedPort.isEmpty()
                ? Stream.concat(Stream.of("metrics", "http"), own.ports().keySet().stream())
                : Stream.of(wantedPort);
        return portNames.filter(own.ports()::containsKey).findFirst().map(port -> {
            String address = RegistryReader.address(own.host(), own.ports().getOrDefault(port, 0));
            return JsonBuilder.object("targets", List.of(address))
                    .with("labels", labels(instance, own).with(LABEL + "port_name", port));
        });
    }

    private static JsonBuilder labels(Instance instance, ServiceInstance own) {
        InstanceAttributes attributes = own.attributes();
        JsonBuilder labels = new JsonBuilder()
                .with(LABEL + "service", instance.service())
                .with(LABEL + "instance", instance.id())
                .with(LABEL + "status", instance.status())
                .with(LABEL + "weight", Integer.toString(instance.weight()))
                .with(LABEL + "zone", attributes.zone())
                .with(LABEL + "version", attributes.version())
                .with(
                        LABEL + "tags",
                        attributes.tags().isEmpty() ? "" : "," + String.join(",", attributes.tags()) + ",");
        attributes
                .metadata()
                .forEach((name, value) -> labels.with(
                        LABEL + "metadata_" + INVALID_IN_LABEL.matcher(name).replaceAll("_"), value));
        return labels;
    }
}
