package dev.pharos.server.api.grpc;

import com.google.common.base.Utf8;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.CallHeaders;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.nio.charset.StandardCharsets;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Validates the metadata of a call: whether the client requires a leader, and its API version. */
public final class ClientMetadataInterceptor implements ServerInterceptor {
    private static final Metadata.Key<byte[]> API_VERSION = Metadata.Key.of("client-api-version", new RawBytes());

    private final BooleanSupplier hasLeader;

    public ClientMetadataInterceptor(BooleanSupplier hasLeader) {
        this.hasLeader = hasLeader;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        EtcdError rejection = rejection(headers);
        if (rejection == null) {
            return next.startCall(call, headers);
        }
        call.close(rejection.toStatus(), new Metadata());
        return new ServerCall.Listener<>() {};
    }

    private @Nullable EtcdError rejection(Metadata headers) {
        byte[] version = headers.get(API_VERSION);
        if (version != null && !Utf8.isWellFormed(version)) {
            return EtcdError.INVALID_CLIENT_API_VERSION;
        }
        return wantsLeader(headers) && !hasLeader.getAsBoolean() ? EtcdError.NO_LEADER : null;
    }

    static boolean wantsLeader(Metadata headers) {
        return CallHeaders.isSet(headers, CallHeaders.HAS_LEADER);
    }

    /** Passes the value on unchanged; gRPC's own marshaller replaces bytes that aren't ASCII. */
    private static final class RawBytes implements Metadata.AsciiMarshaller<byte[]> {
        @Override
        public String toAsciiString(byte[] value) {
            return new String(value, StandardCharsets.ISO_8859_1);
        }

        @Override
        public byte[] parseAsciiString(String serialized) {
            return serialized.getBytes(StandardCharsets.ISO_8859_1);
        }
    }
}
