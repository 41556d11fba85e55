package dev.pharos.wire.error;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.rpc.LocalizedMessage;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import org.jspecify.annotations.Nullable;

/**
 * An explanation for people that accompanies an error. Clients compare etcd's error texts literally, so it travels in
 * the details of the gRPC status, as a {@code google.rpc.LocalizedMessage}.
 */
public final class ErrorExplanation {
    private ErrorExplanation() {}

    /** Returns an exception with this status and explanation. An empty explanation adds no details. */
    public static StatusRuntimeException attach(Status status, String explanation) {
        if (explanation.isEmpty()) {
            return status.asRuntimeException();
        }
        return StatusProto.toStatusRuntimeException(com.google.rpc.Status.newBuilder()
                .setCode(status.getCode().value())
                .setMessage(String.valueOf(status.getDescription()))
                .addDetails(Any.pack(LocalizedMessage.newBuilder()
                        .setLocale("en")
                        .setMessage(explanation)
                        .build()))
                .build());
    }

    /** Returns the explanation in the trailers of a failed call; empty if there is none. */
    public static String find(Status status, @Nullable Metadata trailers) {
        if (status.isOk()) {
            return "";
        }
        try {
            for (Any detail :
                    StatusProto.fromStatusAndTrailers(status, trailers).getDetailsList()) {
                if (detail.is(LocalizedMessage.class)) {
                    return detail.unpack(LocalizedMessage.class).getMessage();
                }
            }
            return "";
        } catch (InvalidProtocolBufferException | IllegalArgumentException malformed) {
            // The error itself is still reported.
            return "";
        }
    }
}
