package dev.pharos.server.api.grpc;

import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.kvstore.quota.TenantQuotas;
import dev.pharos.kvstore.watch.WatchHub;
import dev.pharos.kvstore.watch.WatchHubOptions.WatchStreamOptions;
import dev.pharos.kvstore.watch.WatchHubOptions.WatchStreamOptions.LeaderRequirement;
import dev.pharos.kvstore.watch.WatchMessage.ResponseOrigin;
import dev.pharos.kvstore.watch.WatchStreamHandle;
import dev.pharos.runtime.budget.ChargedCall;
import dev.pharos.server.security.ClientCredentials;
import dev.pharos.wire.internal.CallHeaders;
import dev.pharos.wire.internal.FairBudget.Account;
import dev.pharos.wire.proto.etcdserverpb.WatchGrpc;
import dev.pharos.wire.proto.etcdserverpb.WatchRequest;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import java.util.function.Supplier;

/** The gRPC service {@code etcdserverpb.Watch}. */
public final class WatchService extends WatchGrpc.WatchImplBase {
    private static final MethodDescriptor<WatchRequest, EncodedMessage> WATCH =
            EncodedMessageMarshaller.withEncodedResponse(WatchGrpc.getWatchMethod());

    private final WatchHub hub;
    private final TenantQuotas quotas;
    private final Supplier<ResponseOrigin> origin;

    private final WatchConfirmations confirmations;

    public WatchService(
            WatchHub hub, Supplier<ResponseOrigin> origin, WatchConfirmations confirmations, TenantQuotas quotas) {
        this.quotas = quotas;
        this.confirmations = confirmations;
        this.hub = hub;
        this.origin = origin;
    }

    public ServerServiceDefinition definition() {
        return new ServiceOverride(super.bindService())
                .replace(WATCH, this::openWatchStream)
                .build();
    }

    /** Replaces the generated handler, because the stream depends on the metadata of the call. */
    private ServerCall.Listener<WatchRequest> openWatchStream(
            ServerCall<WatchRequest, EncodedMessage> call, Metadata headers) {
        LeaderRequirement need =
                AvailabilityInterceptor.wantsLeader(headers) ? LeaderRequirement.NEEDED : LeaderRequirement.NOT_NEEDED;
        WatchCall watch = new WatchCall(call, origin);
        String address = ClientCredentials.current().address();
        try {
            Account account = ChargedCall.currentAccount();
            WatchStreamHandle stream = hub.openStream(
                    watch,
                    new WatchStreamOptions(need, account, address, key -> quotas.ofWatch(account.tenant(), key)));
            watch.start(
                    stream,
                    CallHeaders.isSet(headers, CallHeaders.CONFIRMATIONS) ? confirmations.add(stream) : () -> {});
        } catch (RequestRejectedException rejectedException) {
            call.close(rejectedException.error().toStatus(), new Metadata());
        }
        return watch.requestListener();
    }
}
