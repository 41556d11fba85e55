package dev.pharos.server.api.console;

import dev.pharos.runtime.budget.ChargedCall;
import dev.pharos.server.api.console.page.PageException;
import dev.pharos.server.security.ClientCredentials;
import dev.pharos.wire.proto.pharospb.ConsoleGrpc;
import dev.pharos.wire.proto.pharospb.RenderRequest;
import dev.pharos.wire.proto.pharospb.RenderResponse;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.Future;

/** The gRPC service {@code pharospb.Console}: the data of the console's pages, for the commands of {@code pharos}. */
final class ConsoleService extends ConsoleGrpc.ConsoleImplBase {
    private final PageResponder responder;

    ConsoleService(PageResponder responder) {
        this.responder = responder;
    }

    @Override
    public void render(RenderRequest request, StreamObserver<RenderResponse> observer) {
        ServerCallStreamObserver<RenderResponse> call = (ServerCallStreamObserver<RenderResponse>) observer;
        call.setOnCancelHandler(() -> {});
        Future<?> unused = responder
                .render(
                        request,
                        ClientCredentials.current(),
                        ChargedCall.currentAccount().tenant(),
                        call::isCancelled)
                .whenComplete((json, failure) -> {
                    if (failure == null) {
                        call.onNext(RenderResponse.newBuilder().setJson(json).build());
                        call.onCompleted();
                    } else {
                        call.onError(toStatus(PageResponder.explain(failure)).asRuntimeException());
                    }
                });
    }

    private static Status toStatus(PageException failure) {
        Status status = switch (failure.status()) {
            case 401 -> Status.UNAUTHENTICATED;
            case 500 -> Status.INTERNAL;
            case 503 -> Status.UNAVAILABLE;
            default -> Status.INVALID_ARGUMENT;
        };
        return status.withDescription(failure.getMessage());
    }
}
