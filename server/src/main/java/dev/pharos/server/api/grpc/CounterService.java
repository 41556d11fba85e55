package dev.pharos.server.api.grpc;

import com.google.protobuf.ByteString;
import dev.pharos.kvstore.operations.CounterSequencer;
import dev.pharos.kvstore.operations.KvOperations;
import dev.pharos.server.security.ClientCredentials;
import dev.pharos.wire.proto.pharospb.AddRequest;
import dev.pharos.wire.proto.pharospb.AddResponse;
import dev.pharos.wire.proto.pharospb.CountersGrpc;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.stream.Stream;

/**
 * The service {@code pharospb.Counters}. Each addition is a transaction of the caller, with its permissions and quotas.
 */
public final class CounterService extends CountersGrpc.CountersImplBase {
    /** The command contains the key four times, and must stay short enough for the leader to fill it in. */
    private static final int MAX_REQUEST_BYTES = 400;

    private final KvOperations kv;

    public CounterService(KvOperations kv) {
        this.kv = kv;
    }

    @Override
    public void add(AddRequest request, StreamObserver<AddResponse> call) {
        long addend = request.getAddend();
        if (request.getSerializedSize() > MAX_REQUEST_BYTES
                || addend == 0
                || addend > CounterSequencer.MAX_MAGNITUDE
                || addend < -CounterSequencer.MAX_MAGNITUDE
                || Stream.of(request.getKey(), request.getReceiptKey(), request.getFenceKey(), request.getTurnPrefix())
                        .anyMatch(ByteString::isEmpty)) {
            call.onError(Status.INVALID_ARGUMENT
                    .withDescription("an add request must set all keys, have a non-zero addend between -2^61 and 2^61,"
                            + " and not exceed " + MAX_REQUEST_BYTES + " bytes")
                    .asRuntimeException());
            return;
        }
        GrpcResponder.send(call, () -> kv.add(ClientCredentials.currentPrincipal(), request));
    }
}
