package dev.pharos.client.internal.channel;

import io.grpc.ConnectivityState;
import io.grpc.ConnectivityStateInfo;
import io.grpc.EquivalentAddressGroup;
import io.grpc.LoadBalancer;
import io.grpc.LoadBalancerProvider;
import io.grpc.LoadBalancerRegistry;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A gRPC load balancer that connects to the addresses of a name in parallel, with a short delay between them, and keeps
 * the first connection that succeeds (Happy Eyeballs, RFC 8305). An unresponsive address costs only that delay instead
 * of a whole connect timeout. The order is random, so that many clients of one name spread over its servers.
 *
 * <p>Owner: the synchronization context of the channel.
 */
final class HappyEyeballsLoadBalancer extends LoadBalancer {
    private static final String NAME = "pharos_address_race";
    private static final long ATTEMPT_DELAY_MILLIS = 250;

    private final Helper helper;
    private List<EquivalentAddressGroup> addresses = List.of();

    /** One for each address that was tried; after a success only the selected one remains. */
    private final List<Subchannel> subchannels = new ArrayList<>();

    private final Set<Subchannel> failedSubchannels = new HashSet<>();
    private @Nullable Subchannel selected;

    /** The connection was closed and no call has asked for a new one. */
    private boolean isIdle;

    private HappyEyeballsLoadBalancer(Helper helper) {
        this.helper = helper;
    }

    /** Registers the policy in gRPC's global registry and returns its name. */
    static String register() {
        LoadBalancerRegistry.getDefaultRegistry().register(HappyEyeballsProvider.INSTANCE);
        return NAME;
    }

    @Override
    public Status acceptResolvedAddresses(ResolvedAddresses resolved) {
        List<EquivalentAddressGroup> found = resolved.getAddresses().stream()
                .flatMap(group -> group.getAddresses().stream()
                        .map(address -> new EquivalentAddressGroup(address, group.getAttributes())))
                .toList();
        if (found.isEmpty()) {
            Status noAddress = Status.UNAVAILABLE.withDescription("the host name resolved to no addresses");
            handleNameResolutionError(noAddress);
            return noAddress;
        }
        boolean isChanged = !new HashSet<>(found).equals(new HashSet<>(addresses));
        if (isChanged) {
            addresses = new ArrayList<>(found);
        }
        // An established connection is kept even if DNS returns other addresses now.
        if (selected == null && !isIdle && (isChanged || subchannels.isEmpty())) {
            startConnecting();
        }
        return Status.OK;
    }

    /** Known addresses stay in use. */
    @Override
    public void handleNameResolutionError(Status error) {
        if (addresses.isEmpty()) {
            updateState(ConnectivityState.TRANSIENT_FAILURE, PickResult.withError(error));
        }
    }

    private void startConnecting() {
        isIdle = false;
        shutdownSubchannels();
        Collections.shuffle(addresses);
        updateState(ConnectivityState.CONNECTING, PickResult.withNoResult());
        startAttempt(0);
    }

    /** Does nothing if this attempt has started already. */
    private void startAttempt(int next) {
        if (selected != null || next != subchannels.size() || next == addresses.size()) {
            return;
        }
        Subchannel subchannel = helper.createSubchannel(CreateSubchannelArgs.newBuilder()
                .setAddresses(addresses.get(next))
                .build());
        subchannels.add(subchannel);
        subchannel.start(state -> onStateChange(subchannel, state));
        subchannel.requestConnection();
        helper.getSynchronizationContext()
                .schedule(
                        () -> startAttempt(next + 1),
                        ATTEMPT_DELAY_MILLIS,
                        TimeUnit.MILLISECONDS,
                        helper.getScheduledExecutorService());
    }

    private void onStateChange(Subchannel subchannel, ConnectivityStateInfo info) {
        if (!subchannels.contains(subchannel)) {
            return;
        }
        switch (info.getState()) {
            case READY -> select(subchannel);
            case TRANSIENT_FAILURE -> onAttemptFailed(subchannel, info.getStatus());
            case IDLE -> onConnectionClosed(subchannel);
            case CONNECTING, SHUTDOWN -> {}
        }
    }

    private void select(Subchannel subchannel) {
        subchannels.remove(subchannel);
        shutdownSubchannels();
        subchannels.add(subchannel);
        selected = subchannel;
        updateState(ConnectivityState.READY, PickResult.withSubchannel(subchannel));
    }

    /** Subchannels reconnect on their own, with gRPC's backoff. */
    private void onAttemptFailed(Subchannel subchannel, Status status) {
        failedSubchannels.add(subchannel);
        startAttempt(subchannels.size());
        if (failedSubchannels.size() == addresses.size()) {
            updateState(ConnectivityState.TRANSIENT_FAILURE, PickResult.withError(status));
            helper.refreshNameResolution();
        }
    }

    /** Reconnects when the next call asks for a connection. */
    private void onConnectionClosed(Subchannel subchannel) {
        if (subchannel != selected) {
            subchannel.requestConnection();
            return;
        }
        isIdle = true;
        shutdownSubchannels();
        helper.refreshNameResolution();
        helper.updateBalancingState(ConnectivityState.IDLE, new SubchannelPicker() {
            @Override
            public PickResult pickSubchannel(PickSubchannelArgs call) {
                helper.getSynchronizationContext().execute(HappyEyeballsLoadBalancer.this::requestConnection);
                return PickResult.withNoResult();
            }
        });
    }

    @Override
    public void requestConnection() {
        if (subchannels.isEmpty() && !addresses.isEmpty()) {
            startConnecting();
        }
    }

    private void shutdownSubchannels() {
        selected = null;
        failedSubchannels.clear();
        List<Subchannel> dropped = List.copyOf(subchannels);
        subchannels.clear();
        dropped.forEach(Subchannel::shutdown);
    }

    private void updateState(ConnectivityState state, PickResult result) {
        helper.updateBalancingState(state, new SubchannelPicker() {
            @Override
            public PickResult pickSubchannel(PickSubchannelArgs call) {
                return result;
            }
        });
    }

    @Override
    public void shutdown() {
        addresses = List.of();
        shutdownSubchannels();
    }

    private static final class HappyEyeballsProvider extends LoadBalancerProvider {
        private static final HappyEyeballsProvider INSTANCE = new HappyEyeballsProvider();

        @Override
        public LoadBalancer newLoadBalancer(Helper helper) {
            return new HappyEyeballsLoadBalancer(helper);
        }

        @Override
        public boolean isAvailable() {
            return true;
        }

        @Override
        public int getPriority() {
            return 5;
        }

        @Override
        public String getPolicyName() {
            return NAME;
        }
    }
}
