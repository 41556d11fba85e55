package dev.pharos.spring.internal.discovery;

import dev.pharos.formats.registry.InstanceAttributes;
import dev.pharos.formats.registry.ServiceInstance;
import java.net.URI;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An instance in the registry, as Spring Cloud sees it. Its port is the one named {@code https} or {@code http}, or
 * else its main port. Two objects are equal if they have the same service and id. Immutable.
 */
public final class PharosServiceInstance implements org.springframework.cloud.client.ServiceInstance {
    private final ServiceInstance instance;
    private final boolean isTracked;

    public PharosServiceInstance(ServiceInstance instance) {
        this(instance, false);
    }

    /** @param isTracked whether the instance was chosen for a call whose outcome {@link Failover} reports */
    PharosServiceInstance(ServiceInstance instance, boolean isTracked) {
        this.instance = instance;
        this.isTracked = isTracked;
    }

    boolean isTracked() {
        return isTracked;
    }

    /** Returns everything that the registry knows about the instance. */
    public ServiceInstance details() {
        return instance;
    }

    @Override
    public String getInstanceId() {
        return instance.id();
    }

    @Override
    public String getServiceId() {
        return instance.service();
    }

    @Override
    public String getHost() {
        return instance.host();
    }

    @Override
    public int getPort() {
        return instance.ports().getOrDefault(getScheme(), instance.port());
    }

    @Override
    public boolean isSecure() {
        return instance.ports().containsKey("https");
    }

    @Override
    public String getScheme() {
        return isSecure() ? "https" : "http";
    }

    @Override
    public URI getUri() {
        String address = instance.ports().containsKey(getScheme()) ? instance.address(getScheme()) : instance.address();
        return URI.create(getScheme() + "://" + address);
    }

    /** Adds {@code zone}, {@code version}, {@code weight}, {@code tags} and {@code NAME.port} to the metadata. */
    @Override
    public Map<String, String> getMetadata() {
        InstanceAttributes attributes = instance.attributes();
        Map<String, String> metadata = new LinkedHashMap<>();
        metadata.put("zone", attributes.zone());
        metadata.put("version", attributes.version());
        metadata.put("tags", String.join(",", attributes.tags()));
        metadata.values().removeIf(String::isEmpty);
        metadata.put("weight", Long.toString(Math.max(1, Math.round(instance.effectiveWeight()))));
        instance.ports().forEach((name, port) -> metadata.put(name + ".port", port.toString()));
        metadata.putAll(attributes.metadata());
        return metadata;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof PharosServiceInstance that
                && getServiceId().equals(that.getServiceId())
                && getInstanceId().equals(that.getInstanceId());
    }

    @Override
    public int hashCode() {
        return 31 * getServiceId().hashCode() + getInstanceId().hashCode();
    }

    @Override
    public String toString() {
        return getServiceId() + "/" + getInstanceId() + " at " + getUri();
    }
}
