package dev.pharos.server.api.locks;

import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.wire.error.ErrorExplanation;
import dev.pharos.wire.error.EtcdError;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;

/**
 * Maps failures to the gRPC errors of the lock and election services. In etcd these services call the store through a
 * client, so its errors keep their message but get the code {@code UNKNOWN}.
 */
public final class CoordinationErrorMapper {
    private CoordinationErrorMapper() {}

    public static StatusRuntimeException toGrpcException(Throwable failure) {
        Throwable cause = failure;
        while ((cause instanceof CompletionException || cause instanceof ExecutionException)
                && cause.getCause() != null) {
            cause = cause.getCause();
        }
        if (cause instanceof RequestRejectedException rejectedException) {
            return ErrorExplanation.attach(withCode(rejectedException.error().toStatus()), rejectedException.advice());
        }
        Status status = Status.fromThrowable(cause);
        if (status.getDescription() == null && cause.getMessage() != null) {
            status = status.withDescription(cause.getMessage());
        }
        return withCode(status).asRuntimeException();
    }

    /** Changes the code of the errors that etcd's Go client knows. */
    private static Status withCode(Status status) {
        return EtcdError.withMessage(status.getDescription())
                .filter(EtcdError::knownToGoClient)
                .map(error -> Status.UNKNOWN.withDescription(error.message()))
                .orElse(status);
    }
}
