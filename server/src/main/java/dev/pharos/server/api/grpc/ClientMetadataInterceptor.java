package dev.pharos.server.api.grpc;

import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.CallHeaders;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.nio.charset.CharacterCodingException;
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
        EtcdError rejection = refusal(headers);
        if (rejection == null) {
            return next.startCall(call, headers);
        }
        call.close(rejection.toStatus(), new Metadata());
        return new ServerCall.Listener<>() {};
    }

    private @Nullable EtcdError refusal(Metadata headers) {
        byte[] version = headers.get(API_VERSION);
        if (version != null && !isUtf8(version)) {
            return EtcdError.INVALID_CLIENT_API_VERSION;
        }
        return wantsLeader(headers) && !hasLeader.getAsBoolean() ? EtcdError.NO_LEADER : null;
    }

    static boolean wantsLeader(Metadata headers) {
        return CallHeaders.isSet(headers, CallHeaders.HAS_LEADER);
    }

    private static boolean isUtf8(byte[] text) {
        for (byte each : text) {
            if (each < 0) {
                return isStrictUtf8(text);
            }
        }
        return true;
    }

    private static boolean isStrictUtf8(byte[] text) {
        try {
            StandardCharsets.UTF_8.newDecoder().decode(java.nio.ByteBuffer.wrap(text));
            return true;
        } catch (CharacterCodingException malformed) {
            return false;
        }
    }

    /** Passes the value on unchanged; gRPC's own marshaller replaces bytes that aren't ASCII. */
    private static final class RawBytes implements io.grpc.Metadata.AsciiMarshaller<byte[]> {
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
