package dev.pharos.discovery.grpc;

import dev.pharos.discovery.catalog.ServiceLocator;
import dev.pharos.discovery.loadbalancer.LoadBalancingStrategy;
import dev.pharos.formats.registry.ServiceInstance;
import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.ManagedChannelBuilder;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import java.net.URI;
import org.jspecify.annotations.Nullable;

/**
 * Creates gRPC channels to services by name.
 *
 * <pre>{@code
 * ManagedChannel orders = GrpcDiscovery.channel(discovery, "orders").usePlaintext().build();
 * ManagedChannel some = GrpcDiscovery.channel(discovery, "orders?zone=a&version=2").usePlaintext().build();
 * }</pre>
 *
 * <p><b>Guarantee.</b> A call goes to an instance that is available and connected, and waits while a connection is
 * being established. A draining instance receives no new calls, and finishes its running calls. A unary call whose
 * method is declared with {@code idempotency_level = NO_SIDE_EFFECTS} is repeated at another instance if it fails,
 * within a retry budget.
 *
 * <p><b>Limit.</b> Any other call fails if its instance crashes and may already have started to process the call.
 *
 * <p>This class is thread-safe. Shut down a channel before you close its discovery client.
 */
public final class GrpcDiscovery {
    /**
     * The call option that sets the strategy for picking an instance. It applies to channels that use the
     * load-balancing policy {@value PharosLoadBalancerProvider#NAME}.
     */
    public static final CallOptions.Key<LoadBalancingStrategy> STRATEGY =
            CallOptions.Key.createWithDefault("pharos-strategy", LoadBalancingStrategy.minLoaded());

    /** The attribute that holds the instance of each address group, for use by other load-balancing policies. */
    public static final Attributes.Key<ServiceInstance> INSTANCE = Attributes.Key.create("pharos-instance");

    private static final int DEFAULT_PRIORITY = 5;

    private GrpcDiscovery() {}

    /**
     * Returns a builder for a channel to a service. Set its transport security and other options before you build it.
     *
     * @param service the name of the service, optionally with conditions to select instances; see
     *     {@link #nameResolverProvider}
     */
    // The replacement is missing in the gRPC of older frameworks.
    @SuppressWarnings("deprecation")
    public static ManagedChannelBuilder<?> channel(ServiceLocator locator, String service) {
        return ManagedChannelBuilder.forTarget(ServiceTarget.SCHEME + ":///" + service)
                .nameResolverFactory(nameResolverProvider(locator))
                .defaultLoadBalancingPolicy(PharosLoadBalancerProvider.NAME)
                .intercept(new RetryInterceptor());
    }

    /**
     * Returns a name resolver provider for frameworks that create channels from a target, such as
     * {@code pharos:///orders?zone=a&version=2&tag=x&port=grpc}. Register it once with
     * {@link io.grpc.NameResolverRegistry}.
     *
     * <p>The conditions are those of {@link dev.pharos.discovery.model.InstanceFilters#matching}. A condition may occur
     * several times. If the target has no {@code port} condition, the port named {@code grpc} is used. If an instance
     * has no such port, its main port is used.
     */
    public static NameResolverProvider nameResolverProvider(ServiceLocator locator) {
        return new NameResolverProvider() {
            @Override
            public String getDefaultScheme() {
                return ServiceTarget.SCHEME;
            }

            /** Returns null for other schemes, as gRPC requires. */
            @Override
            public @Nullable NameResolver newNameResolver(URI target, NameResolver.Args args) {
                if (!ServiceTarget.SCHEME.equals(target.getScheme())) {
                    return null;
                }
                ServiceTarget serviceTarget = ServiceTarget.parse(target);
                return new ServiceNameResolver(
                        locator.service(serviceTarget.service()), serviceTarget, args.getOffloadExecutor());
            }

            @Override
            protected boolean isAvailable() {
                return true;
            }

            @Override
            protected int priority() {
                return DEFAULT_PRIORITY;
            }
        };
    }
}
