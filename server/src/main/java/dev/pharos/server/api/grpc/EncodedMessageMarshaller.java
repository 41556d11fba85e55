package dev.pharos.server.api.grpc;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.Marshaller;
import java.io.InputStream;

/** gRPC marshallers for responses that encode themselves. */
final class EncodedMessageMarshaller {
    private static final Marshaller<EncodedMessage> MARSHALLER = new Marshaller<>() {
        @Override
        public InputStream stream(EncodedMessage response) {
            return new EncodedMessageStream(response);
        }

        @Override
        public EncodedMessage parse(InputStream stream) {
            throw new UnsupportedOperationException("the server doesn't parse its own responses");
        }
    };

    private EncodedMessageMarshaller() {}

    /** Returns the same method with responses that encode themselves. */
    static <T> MethodDescriptor<T, EncodedMessage> withEncodedResponse(MethodDescriptor<T, ?> method) {
        return method.toBuilder(method.getRequestMarshaller(), MARSHALLER).build();
    }

    /** Returns the same method; its large responses are encoded in parts while they are being sent. */
    static <Q, A extends Message> MethodDescriptor<Q, A> withChunkedResponse(MethodDescriptor<Q, A> method) {
        return method.toBuilder(method.getRequestMarshaller(), new ChunkedMarshaller<>(method.getResponseMarshaller()))
                .build();
    }

    private record ChunkedMarshaller<A extends Message>(Marshaller<A> marshaller) implements Marshaller<A> {
        @Override
        public InputStream stream(A response) {
            return response.getSerializedSize() > ChunkedProtobufMessage.CHUNK_BYTES
                    ? new EncodedMessageStream(new ChunkedProtobufMessage(response))
                    : marshaller.stream(response);
        }

        @Override
        public A parse(InputStream stream) {
            return marshaller.parse(stream);
        }
    }
}
