package dev.pharos.discovery.etcdnaming;

import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.pharos.client.Client;
import dev.pharos.discovery.catalog.InternalServiceViews;
import dev.pharos.discovery.catalog.SelfPreservationOptions;
import dev.pharos.discovery.catalog.ServiceCatalog;
import dev.pharos.discovery.catalog.ServiceLocator;
import dev.pharos.discovery.catalog.ServiceView;
import dev.pharos.discovery.internal.InstanceCodec;
import dev.pharos.discovery.loadbalancer.LoadBalancerOptions;
import dev.pharos.discovery.metrics.DiscoveryMetrics;
import dev.pharos.formats.registry.DiscoveryKeys.KeyType;
import dev.pharos.formats.registry.DiscoveryKeys.ParsedKey;
import dev.pharos.formats.registry.InstanceAttributes;
import dev.pharos.formats.registry.InstanceStatus;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.wire.value.Bytes;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Registers and finds services in the format of etcd's Go package {@code naming}.
 *
 * <pre>{@code
 * EtcdNamingClient naming = discovery.etcdNaming();
 * EtcdNamingRegistration registration =
 *         naming.register("orders", "10.0.0.7:9090", Duration.ofSeconds(10)); // found by etcd:///orders
 * ManagedChannel payments = GrpcDiscovery.channel(naming, "payments").usePlaintext().build();
 * }</pre>
 *
 * <p><b>Guarantee.</b> The guarantees of {@link ServiceView} apply to finding services, and the guarantees of
 * {@link EtcdNamingRegistration} apply to registering them.
 *
 * <p><b>Limit.</b> The format has an address and metadata, but no weight, zone or status, and instances can't announce
 * that they stop. If most instances of a service are stopped at once on purpose, self-preservation therefore keeps them
 * for a while.
 *
 * <p>Thread-safe.
 */
public final class EtcdNamingClient implements ServiceLocator, AutoCloseable {
    private final Client client;
    private final SelfPreservationOptions selfPreservation;
    private final LoadBalancerOptions loadBalancer;
    private final DiscoveryMetrics metrics;
    private final Map<String, ServiceView> views = new ConcurrentHashMap<>();

    /** Creates a client on top of an etcd client, which stays open when this one is closed. */
    public EtcdNamingClient(
            Client client,
            SelfPreservationOptions selfPreservation,
            LoadBalancerOptions loadBalancer,
            DiscoveryMetrics metrics) {
        this.client = client;
        this.selfPreservation = selfPreservation;
        this.loadBalancer = loadBalancer;
        this.metrics = metrics;
    }

    /**
     * Returns the view of a service.
     *
     * @param target the name that Go clients use after {@code etcd:///}
     */
    @Override
    public ServiceView service(String target) {
        return views.computeIfAbsent(target, this::open);
    }

    private ServiceView open(String target) {
        EtcdNamingCodec codec = new EtcdNamingCodec(target);
        ServiceCatalog catalog = ServiceCatalog.open(client, codec, codec.prefix(), selfPreservation);
        return InternalServiceViews.newServiceView(
                new InternalServiceViews.Names(codec.service(), codec.service()),
                catalog,
                () -> {},
                loadBalancer,
                metrics);
    }

    /**
     * Registers an address so that Go clients can find it. This method does not block, and works while the registry is
     * unavailable.
     *
     * @param address the {@code host:port} at which clients reach this application
     * @param ttl how long the address stays registered after a crash, in whole seconds
     */
    public EtcdNamingRegistration register(String target, String address, Duration ttl) {
        return register(target, address, Map.of(), ttl);
    }

    /** Registers an address together with metadata that clients can read. */
    public EtcdNamingRegistration register(String target, String address, Map<String, String> metadata, Duration ttl) {
        EtcdNamingCodec codec = new EtcdNamingCodec(target);
        return new EtcdNamingRegistration(
                client, codec.prefix() + address, EtcdNamingCodec.value(address, metadata), ttl);
    }

    /** Stops watching services. Close all registrations before you close this client. */
    @Override
    public void close() {
        views.values().forEach(ServiceView::close);
    }

    @Override
    public String toString() {
        return "EtcdNamingClient at " + client.endpoints() + ", services: " + new TreeMap<>(views).values();
    }

    /**
     * Encodes and decodes the endpoints of one target in the format of etcd's Go package {@code naming}: keys are
     * {@code TARGET/ANYTHING}, values {@code {"Op":0,"Addr":"10.0.0.7:9090","Metadata":null}}.
     */
    private record EtcdNamingCodec(String target) implements InstanceCodec {
        private static final String PORT_NAME = "grpc";
        private static final String OPERATION_FIELD = "Op";
        private static final int ADD_OPERATION = 0;
        private static final String ADDRESS_FIELD = "Addr";
        private static final String METADATA_FIELD = "Metadata";

        EtcdNamingCodec {
            if (target.isEmpty() || target.endsWith("/")) {
                throw new IllegalArgumentException(
                        "the target must not be empty or end with a slash: \"" + target + "\"");
            }
        }

        String prefix() {
            return target + "/";
        }

        /** Returns the target as the name of a service, in which slashes are escaped. */
        String service() {
            return escapeSlashes(target);
        }

        private static String escapeSlashes(String path) {
            return path.replace("%", "%25").replace("/", "%2F");
        }

        @Override
        public Optional<ParsedKey> parseKey(Bytes key) {
            String suffix = key.toUtf8().substring(prefix().length());
            return suffix.isEmpty()
                    ? Optional.empty()
                    : Optional.of(new ParsedKey(service(), KeyType.INSTANCE, escapeSlashes(suffix)));
        }

        @Override
        public ServiceInstance decode(ParsedKey parsedKey, Bytes value) {
            try {
                JsonObject json = JsonParser.parseString(value.toUtf8()).getAsJsonObject();
                String address = json.get(ADDRESS_FIELD).getAsString();
                int colon = address.lastIndexOf(':');
                return new ServiceInstance(
                        parsedKey.service(),
                        parsedKey.id(),
                        withoutBrackets(address.substring(0, colon)),
                        Map.of(PORT_NAME, Integer.parseInt(address.substring(colon + 1))),
                        new InstanceAttributes("", "", Set.of(), metadata(json.get(METADATA_FIELD))),
                        ServiceInstance.DEFAULT_WEIGHT,
                        InstanceStatus.UP,
                        Instant.EPOCH);
            } catch (RuntimeException malformed) {
                throw new IllegalArgumentException(
                        "not an endpoint in etcd's naming format: " + value.toUtf8(), malformed);
            }
        }

        /** Removes the brackets of an IPv6 address. */
        private static String withoutBrackets(String host) {
            return host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
        }

        /** Reads the metadata. Go clients may write any JSON there; anything but an object is ignored. */
        private static Map<String, String> metadata(@Nullable JsonElement element) {
            Map<String, String> metadata = new LinkedHashMap<>();
            if (element instanceof JsonObject object) {
                for (Map.Entry<String, JsonElement> entry : object.entrySet()) {
                    JsonElement value = entry.getValue();
                    metadata.put(entry.getKey(), value.isJsonPrimitive() ? value.getAsString() : value.toString());
                }
            }
            return metadata;
        }

        static Bytes value(String address, Map<String, String> metadata) {
            JsonObject json = new JsonObject();
            json.addProperty(OPERATION_FIELD, ADD_OPERATION);
            json.addProperty(ADDRESS_FIELD, address);
            if (metadata.isEmpty()) {
                json.add(METADATA_FIELD, JsonNull.INSTANCE);
            } else {
                JsonObject fields = new JsonObject();
                metadata.forEach(fields::addProperty);
                json.add(METADATA_FIELD, fields);
            }
            return Bytes.fromUtf8(json.toString());
        }
    }
}
