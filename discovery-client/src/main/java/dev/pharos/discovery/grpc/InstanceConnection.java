package dev.pharos.discovery.grpc;

import dev.pharos.formats.registry.ServiceInstance;
import io.grpc.ConnectivityStateInfo;
import io.grpc.EquivalentAddressGroup;
import io.grpc.LoadBalancer.CreateSubchannelArgs;
import io.grpc.LoadBalancer.Helper;
import io.grpc.LoadBalancer.Subchannel;
import io.grpc.Status;
import java.net.SocketAddress;
import java.time.Instant;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The subchannel to one registration of an instance. gRPC reconnects it with exponential backoff.
 *
 * <p>Confined to the channel's synchronization context.
 */
final class InstanceConnection {
    private final Helper helper;
    private final Subchannel subchannel;
    private final Runnable onChange;
    private final Runnable onFailure;
    private final Set<SocketAddress> addresses;
    private final Instant registeredAt;

    private boolean isReady;

    /** Stays until the subchannel is ready: calls must fail instead of waiting for another attempt. */
    private Status failure = Status.OK;

    private InstanceConnection(
            Helper helper, EquivalentAddressGroup group, Runnable onChange, Consumer<ServiceInstance> onUnreachable) {
        this.helper = helper;
        this.onChange = onChange;
        this.onFailure = () -> onUnreachable.accept(group.getAttributes().get(GrpcDiscovery.INSTANCE));
        this.addresses = Set.copyOf(group.getAddresses());
        this.registeredAt = registeredAtOf(group);
        this.subchannel = helper.createSubchannel(
                CreateSubchannelArgs.newBuilder().setAddresses(group).build());
    }

    /** @param onChange called when the connection becomes ready or fails */
    static InstanceConnection open(
            Helper helper, EquivalentAddressGroup group, Runnable onChange, Consumer<ServiceInstance> onUnreachable) {
        InstanceConnection connection = new InstanceConnection(helper, group, onChange, onUnreachable);
        connection.subchannel.start(connection::onStateChange);
        connection.subchannel.requestConnection();
        return connection;
    }

    private static Instant registeredAtOf(EquivalentAddressGroup group) {
        ServiceInstance instance = group.getAttributes().get(GrpcDiscovery.INSTANCE);
        return instance.registeredAt();
    }

    /**
     * Whether this is a connection to the same registration. An instance that was registered again gets a new
     * subchannel, so that it doesn't wait for the backoff of the old one.
     */
    boolean matches(EquivalentAddressGroup group) {
        return addresses.equals(Set.copyOf(group.getAddresses())) && registeredAt.equals(registeredAtOf(group));
    }

    private void onStateChange(ConnectivityStateInfo next) {
        switch (next.getState()) {
            case READY -> {
                isReady = true;
                failure = Status.OK;
            }
            case TRANSIENT_FAILURE -> {
                isReady = false;
                failure = next.getStatus();
                onFailure.run();
                helper.refreshNameResolution();
            }
            case IDLE -> {
                // The server closed the connection, and may have stopped.
                isReady = false;
                helper.refreshNameResolution();
                subchannel.requestConnection();
            }
            case CONNECTING -> isReady = false;
            case SHUTDOWN -> {
                return;
            }
        }
        onChange.run();
    }

    boolean isReady() {
        return isReady;
    }

    /** Whether it is ready, or connecting without a failure. */
    boolean mayConnect() {
        return failure.isOk();
    }

    /** Returns the last failure; OK if there was none since it was ready. */
    Status failure() {
        return failure;
    }

    Subchannel subchannel() {
        return subchannel;
    }

    /** Shuts the subchannel down. Active calls continue. */
    void close() {
        subchannel.shutdown();
    }
}
