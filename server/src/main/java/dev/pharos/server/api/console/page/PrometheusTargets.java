package dev.pharos.server.api.console.page;

import dev.pharos.formats.registry.InstanceAttributes;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.kvstore.auth.Access;
import dev.pharos.kvstore.model.EncodedKeyValue;
import dev.pharos.runtime.text.JsonBuilder;
import dev.pharos.server.api.console.page.PageRenderer.PageException;
import dev.pharos.server.api.console.page.RegistryReader.Instance;
import dev.pharos.wire.value.KeyRange;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The registered instances in the format of Prometheus' HTTP service discovery. Prometheus drops every target that a
 * response lacks, so a response about one service is either complete or an error. If several services do not fit, they
 * divide the response equally, and only those that need more than their share are truncated.
 */
final class PrometheusTargets {
    private static final String LABEL = "__meta_pharos_";
    private static final String TRUNCATED = ",\"" + LABEL + "truncated\":\"true\"";
    private static final Pattern INVALID_IN_LABEL = Pattern.compile("[^a-zA-Z0-9_]");

    /** A pair counts with its target, but at least with this part of its size: it takes time even without a target. */
    private static final int PAIR_BYTES_PER_CHAR = 8;

    private static final String SELECT_SERVICES = "; select services with ?service=NAME";

    private final PageRequest request;
    private final RegistryReader registry;
    private final StringBuilder json = new StringBuilder("[");

    /** What the remaining services may take. */
    private long remainingChars;

    private PrometheusTargets(PageRequest request, long maxChars) {
        this.request = request;
        this.registry = new RegistryReader(request);
        this.remainingChars = maxChars;
    }

    static String render(PageRequest request, long maxChars) {
        return new PrometheusTargets(request, maxChars).render();
    }

    private String render() {
        Set<String> selected = new HashSet<>(List.of(request.text("service").split(",", -1)));
        List<String> sharing;
        if (selected.contains("")) {
            requireReadable("");
            sharing = registry.visitSmallServices(this::addCompletely);
        } else {
            selected.forEach(this::requireReadable);
            sharing = registry.sortedBySize(selected);
        }
        boolean isSingle = selected.size() == 1 && !selected.contains("");
        for (int i = 0; i < sharing.size(); i++) {
            if (isSingle) {
                addCompletely(sharing.get(i));
            } else {
                add(new ServiceTargets(sharing.get(i), remainingChars / (sharing.size() - i)));
            }
        }
        if (request.keys().isOutOfTime()) {
            throw new PageException(503, "reading the instances timed out" + SELECT_SERVICES);
        }
        return json.append(']').toString();
    }

    private void requireReadable(String service) {
        KeyRange range = registry.rangeOf(service);
        if (!request.viewer().may(Access.READ, range)) {
            throw new PageException(
                    403, request.viewer().permissions().orElseThrow().explain(Access.READ, range.toShortString()));
        }
    }

    private void addCompletely(String service) {
        ServiceTargets targets = new ServiceTargets(service, remainingChars);
        if (!targets.isComplete && !request.keys().isOutOfTime()) {
            throw new PageException(503, "too many instances for one response" + SELECT_SERVICES);
        }
        add(targets);
    }

    private void add(ServiceTargets service) {
        for (String target : service.targets) {
            json.append(json.length() > 1 ? "," : "");
            if (service.isComplete) {
                json.append(target);
            } else {
                json.append(target, 0, target.length() - "}}".length())
                        .append(TRUNCATED)
                        .append("}}");
            }
        }
        remainingChars -= service.usedChars;
    }

    /** The targets of one service that fit into its share. Each is a JSON object that ends with its labels. */
    private final class ServiceTargets {
        final List<String> targets = new ArrayList<>();
        final boolean isComplete;
        long usedChars;

        private final long maxChars;

        ServiceTargets(String service, long maxChars) {
            this.maxChars = maxChars;
            this.isComplete = registry.forEachInstance(
                    service, pair -> !request.keys().isOutOfTime() && tryUse(costOf(pair)), this::tryAdd);
        }

        private static long costOf(EncodedKeyValue pair) {
            return (KeyReader.PAIR_COST_BYTES + (long) pair.encoded().length()) / PAIR_BYTES_PER_CHAR;
        }

        private boolean tryAdd(Instance instance) {
            Optional<String> target = instance.registered()
                    .flatMap(own -> target(instance, own, request.text("port")))
                    .map(JsonBuilder::toString);
            long chars =
                    target.map(text -> text.length() + TRUNCATED.length() + 1).orElse(0);
            return tryUse(Math.max(0, chars - costOf(instance.pair())))
                    && target.map(targets::add).orElse(true);
        }

        private boolean tryUse(long chars) {
            boolean fits = usedChars + chars <= maxChars;
            usedChars += fits ? chars : 0;
            return fits;
        }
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
