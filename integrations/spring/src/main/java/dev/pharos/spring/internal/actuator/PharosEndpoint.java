package dev.pharos.spring.internal.actuator;

import dev.pharos.discovery.DiscoveryClient;
import dev.pharos.discovery.catalog.ServiceView;
import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.discovery.registration.Registration;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.spring.internal.config.ImportedConfig;
import dev.pharos.spring.internal.registration.PharosServiceRegistry;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.endpoint.OperationResponseBody;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;

/** {@code /actuator/pharos}: this application's view of Pharos. It makes no request, and shows no values. */
@Endpoint(id = "pharos")
public final class PharosEndpoint {
    private final ObjectProvider<DiscoveryClient> discovery;
    private final ObjectProvider<PharosServiceRegistry> registry;
    private final ObjectProvider<ImportedConfig> config;
    private final Supplier<Map<String, Boolean>> leaderships;

    /**
     * The response.
     *
     * @param services the services that the application has looked up
     * @param config the imported keys, with their revisions
     * @param configProblem why the imported keys differ from the cluster's; empty if they are current
     * @param leaderships for each election, whether this instance leads
     */
    public record Overview(
            List<OwnInstance> registrations,
            Map<String, WatchedService> services,
            Map<String, Long> config,
            String configProblem,
            Map<String, Boolean> leaderships)
            implements OperationResponseBody {}

    /** An instance that this application registers. */
    public record OwnInstance(String service, KnownInstance instance, String state, String problem) {}

    /**
     * A service that this application watches.
     *
     * @param ageSeconds the time since the registry last confirmed the instances
     * @param preserved the instances that the registry has lost, but that are still called
     */
    public record WatchedService(
            long revision, long ageSeconds, List<KnownInstance> instances, Set<String> preserved) {}

    /** An instance of a service. */
    public record KnownInstance(String id, String host, Map<String, Integer> ports, String status, int weight) {
        static KnownInstance of(ServiceInstance instance) {
            return new KnownInstance(
                    instance.id(),
                    instance.host(),
                    instance.ports(),
                    instance.status().name(),
                    instance.weight());
        }
    }

    public PharosEndpoint(
            ObjectProvider<DiscoveryClient> discovery,
            ObjectProvider<PharosServiceRegistry> registry,
            ObjectProvider<ImportedConfig> config,
            Supplier<Map<String, Boolean>> leaderships) {
        this.discovery = discovery;
        this.registry = registry;
        this.config = config;
        this.leaderships = leaderships;
    }

    @ReadOperation
    public Overview overview() {
        Map<String, WatchedService> services = new TreeMap<>();
        discovery.ifAvailable(client -> client.health()
                .services()
                .keySet()
                .forEach(name -> services.put(name, describe(client.service(name)))));
        return new Overview(
                registry.stream()
                        .flatMap(own -> own.registrations().stream())
                        .map(PharosEndpoint::describe)
                        .toList(),
                services,
                config.stream().findFirst().map(ImportedConfig::revisions).orElse(Map.of()),
                config.stream().findFirst().flatMap(ImportedConfig::problem).orElse(""),
                leaderships.get());
    }

    private static OwnInstance describe(Registration registration) {
        ServiceInstance instance = registration.instance();
        return new OwnInstance(
                instance.service(),
                KnownInstance.of(instance),
                registration.state().name(),
                registration.problem());
    }

    private static WatchedService describe(ServiceView view) {
        ServiceSnapshot snapshot = view.snapshot();
        return new WatchedService(
                snapshot.revision(),
                view.age().toSeconds(),
                snapshot.instances().stream().map(KnownInstance::of).toList(),
                snapshot.preserved());
    }
}
