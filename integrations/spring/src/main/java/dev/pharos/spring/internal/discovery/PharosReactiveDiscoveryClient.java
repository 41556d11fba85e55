package dev.pharos.spring.internal.discovery;

import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The non-blocking variant of {@link PharosDiscoveryClient}, with the same watches. Thread-safe. */
public final class PharosReactiveDiscoveryClient implements ReactiveDiscoveryClient {
    private final PharosDiscoveryClient client;

    public PharosReactiveDiscoveryClient(PharosDiscoveryClient client) {
        this.client = client;
    }

    @Override
    public String description() {
        return client.description();
    }

    @Override
    public int getOrder() {
        return client.getOrder();
    }

    @Override
    public Flux<ServiceInstance> getInstances(String service) {
        return Mono.fromFuture(() -> client.instances(service)).flatMapIterable(instances -> instances);
    }

    @Override
    public Flux<String> getServices() {
        return Mono.fromFuture(client::services).flatMapIterable(names -> names);
    }

    @Override
    public Mono<Void> reactiveProbe() {
        return Mono.empty();
    }
}
