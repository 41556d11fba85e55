package dev.pharos.server.api.grpc;

import com.google.common.base.Utf8;
import dev.pharos.wire.error.EtcdError;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.nio.charset.StandardCharsets;

/** Validates the API version in the metadata of a call. */
public final class ClientMetadataInterceptor implements ServerInterceptor {
    private static final Metadata.Key<byte[]> API_VERSION = Metadata.Key.of("client-api-version", new RawBytes());

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        byte[] version = headers.get(API_VERSION);
        if (version == null || Utf8.isWellFormed(version)) {
            return next.startCall(call, headers);
        }
        call.close(EtcdError.INVALID_CLIENT_API_VERSION.toStatus(), new Metadata());
        return new ServerCall.Listener<>() {};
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
