package dev.pharos.spring.internal.registration;

import dev.pharos.discovery.registration.RegistrationRequest;
import dev.pharos.formats.registry.InstanceAttributes;
import java.net.URI;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * An instance to register, as Spring Cloud sees it. The bean of this type describes the application itself; its port
 * is 0 until the web server has started. Thread-safe.
 */
public final class PharosRegistration implements org.springframework.cloud.client.serviceregistry.Registration {
    private final Supplier<RegistrationRequest> request;
    private final boolean isHostProvisional;
    private final Map<String, String> metadata = new ConcurrentHashMap<>();

    /**
     * Creates a description of an instance.
     *
     * @param request must have a host; called again at each use, because the port is known late
     * @param isHostProvisional whether the discovery client detects the host again, and waits for the network if needed
     */
    PharosRegistration(Supplier<RegistrationRequest> request, boolean isHostProvisional) {
        this.request = request;
        this.isHostProvisional = isHostProvisional;
        metadata.putAll(request.get().attributes().metadata());
    }

    /**
     * Describes a further instance, for {@link PharosServiceRegistry#register}.
     *
     * @throws IllegalArgumentException if the request lacks a host or a port
     */
    public static PharosRegistration of(RegistrationRequest request) {
        if (request.host().isEmpty() || request.ports().isEmpty()) {
            throw new IllegalArgumentException("an instance of " + request.service() + " requires a host and a port");
        }
        return new PharosRegistration(() -> request, false);
    }

    RegistrationRequest toRequest() {
        RegistrationRequest current = request.get();
        InstanceAttributes given = current.attributes();
        return new RegistrationRequest(
                current.service(),
                current.id(),
                isHostProvisional ? Optional.empty() : current.host(),
                current.ports(),
                new InstanceAttributes(given.zone(), given.version(), given.tags(), metadata),
                current.weight(),
                current.status(),
                current.options());
    }

    @Override
    public String getServiceId() {
        return request.get().service();
    }

    @Override
    public String getInstanceId() {
        return request.get().id().orElseGet(() -> getHost() + ":" + getPort());
    }

    @Override
    public String getHost() {
        return request.get().host().orElseThrow();
    }

    @Override
    public int getPort() {
        return request.get().ports().values().stream().findFirst().orElse(0);
    }

    @Override
    public boolean isSecure() {
        return request.get().ports().containsKey("https");
    }

    @Override
    public URI getUri() {
        return uri(isSecure(), getHost(), getPort());
    }

    static URI uri(boolean isSecure, String host, int port) {
        return URI.create(
                (isSecure ? "https://" : "http://") + (host.contains(":") ? "[" + host + "]" : host) + ":" + port);
    }

    /** Returns the metadata, which you can change until the instance is registered. */
    @Override
    public Map<String, String> getMetadata() {
        return metadata;
    }

    @Override
    public String toString() {
        return getServiceId() + " at " + getUri();
    }
}
