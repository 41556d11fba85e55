package dev.pharos.agent.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import dev.pharos.client.internal.Namespace;
import dev.pharos.wire.internal.Rpc;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Puts a prefix before the keys in requests, and removes it from those in responses. In etcd's messages, every field of
 * bytes that is called {@code key}, {@code keys} or {@code name} is a key, also those of locks and elections.
 */
record NamespaceRewriter(Namespace namespace) {
    private static final Set<String> KEY_FIELDS = Set.of("key", "keys", "name");

    /** By default, servers let transactions nest 128 times, with two messages for each. */
    private static final int MAX_DEPTH = 300;

    /** Servers reject an empty key in these messages, which the prefix would hide. */
    private static final Set<String> NEED_KEY = Set.of("RangeRequest", "PutRequest", "DeleteRangeRequest", "Compare");

    /** Returns a handler whose calls see only the namespace. */
    ServerCallHandler<byte[], byte[]> wrap(EtcdMethod method, ServerCallHandler<byte[], byte[]> handler) {
        if (method.schema().isEmpty()
                && !method.is(Rpc.ATTEND)
                && !method.name().startsWith("grpc.health.")) {
            return (call, headers) -> {
                String reason = "the agent cannot apply --namespace to the unknown method " + method.name();
                call.close(Status.UNIMPLEMENTED.withDescription(reason), new Metadata());
                return new ServerCall.Listener<>() {};
            };
        }
        if (Stream.of("KV", "Watch", "Lease", "Lock", "Election").noneMatch(method::isOf)) {
            return handler;
        }
        Descriptor requestType = method.schema().orElseThrow().getInputType();
        Descriptor responseType = method.schema().orElseThrow().getOutputType();
        return (call, headers) -> {
            ServerCall<byte[], byte[]> outgoing = new SimpleForwardingServerCall<>(call) {
                @Override
                public void sendMessage(byte[] response) {
                    super.sendMessage(rewrite(responseType, response, NamespaceRewriter.this::removePrefix));
                }
            };
            return new SimpleForwardingServerCallListener<>(handler.startCall(outgoing, headers)) {
                @Override
                public void onMessage(byte[] request) {
                    super.onMessage(rewrite(requestType, request, NamespaceRewriter.this::addPrefix));
                }
            };
        };
    }

    /** What can't be parsed must not pass unchanged. It becomes a truncated message, which its receiver rejects. */
    private static byte[] rewrite(Descriptor type, byte[] message, UnaryOperator<Message> change) {
        try {
            CodedInputStream fields = CodedInputStream.newInstance(message);
            fields.setRecursionLimit(MAX_DEPTH);
            return change.apply(DynamicMessage.parseFrom(type, fields)).toByteArray();
        } catch (IOException malformed) {
            return new byte[] {(byte) 0x80};
        }
    }

    private Message addPrefix(Message request) {
        Descriptor type = request.getDescriptorForType();
        Message.Builder result = rewriteChildren(request, this::addPrefix);
        FieldDescriptor endField = type.findFieldByName("range_end");
        for (FieldDescriptor field : keyFields(type)) {
            Bytes key = Bytes.fromByteString((ByteString) request.getField(field));
            if (key.isEmpty() && NEED_KEY.contains(type.getName())) {
                continue;
            }
            Bytes end = endField == null ? Bytes.EMPTY : Bytes.fromByteString((ByteString) request.getField(endField));
            KeyRange keys = namespace.addPrefix(KeyRange.from(key, end));
            result.setField(field, keys.key().toByteString());
            if (endField != null) {
                result.setField(endField, keys.rangeEnd().toByteString());
            }
        }
        return result.build();
    }

    /** A lease may also have keys outside the namespace. They are left out. */
    private Message removePrefix(Message response) {
        ByteString prefix = namespace.prefix().toByteString();
        Message.Builder result = rewriteChildren(response, this::removePrefix);
        for (FieldDescriptor field : keyFields(response.getDescriptorForType())) {
            Object value = response.getField(field);
            List<ByteString> keys = (value instanceof List<?> list ? list.stream() : Stream.of(value))
                    .map(ByteString.class::cast)
                    .filter(key -> key.startsWith(prefix))
                    .map(key -> key.substring(prefix.size()))
                    .toList();
            result.setField(
                    field, field.isRepeated() ? keys : keys.stream().findAny().orElse(ByteString.EMPTY));
        }
        return result.build();
    }

    private static List<FieldDescriptor> keyFields(Descriptor type) {
        return type.getFields().stream()
                .filter(field -> field.getType() == FieldDescriptor.Type.BYTES && KEY_FIELDS.contains(field.getName()))
                .toList();
    }

    private static Message.Builder rewriteChildren(Message message, UnaryOperator<Message> rewrite) {
        Message.Builder result = message.toBuilder();
        message.getAllFields().forEach((field, value) -> {
            if (value instanceof Message child) {
                result.setField(field, rewrite.apply(child));
            } else if (value instanceof List<?> children && field.getType() == FieldDescriptor.Type.MESSAGE) {
                result.setField(
                        field,
                        children.stream().map(Message.class::cast).map(rewrite).toList());
            }
        });
        return result;
    }
}
