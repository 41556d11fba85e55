package dev.pharos.agent.etcd;

import com.google.protobuf.Descriptors;
import dev.pharos.client.internal.channel.LeaderRequirement;
import dev.pharos.wire.internal.RetryPolicy;
import dev.pharos.wire.internal.Rpc;
import dev.pharos.wire.proto.etcdserverpb.RpcProto;
import dev.pharos.wire.proto.v3electionpb.V3ElectionProto;
import dev.pharos.wire.proto.v3lockpb.V3LockProto;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A gRPC method, and what the proxy must know to forward it.
 *
 * @param descriptor with the messages as bytes, so that fields that are newer than the agent pass unchanged; its
 *     schema descriptor is the type of the requests
 * @param schema empty for a method that the agent doesn't know, which is forwarded as a stream in both directions
 */
record EtcdMethod(MethodDescriptor<byte[], byte[]> descriptor, Optional<Descriptors.MethodDescriptor> schema) {
    private static final MethodDescriptor.Marshaller<byte[]> BYTES = new BytesMarshaller();

    private static final Map<String, EtcdMethod> KNOWN = Stream.of(
                    RpcProto.getDescriptor(), V3LockProto.getDescriptor(), V3ElectionProto.getDescriptor())
            .flatMap(file -> file.getServices().stream())
            .flatMap(service -> service.getMethods().stream())
            .map(method -> of(method.getService().getFullName() + "/" + method.getName(), Optional.of(method)))
            .collect(Collectors.toUnmodifiableMap(EtcdMethod::name, Function.identity()));

    static EtcdMethod named(String fullName) {
        EtcdMethod known = KNOWN.get(fullName);
        return known != null ? known : of(fullName, Optional.empty());
    }

    private static EtcdMethod of(String fullName, Optional<Descriptors.MethodDescriptor> schema) {
        boolean isUnary = schema.filter(method -> !method.isClientStreaming() && !method.isServerStreaming())
                .isPresent();
        return new EtcdMethod(
                MethodDescriptor.newBuilder(BYTES, BYTES)
                        .setFullMethodName(fullName)
                        .setSchemaDescriptor(schema.map(Descriptors.MethodDescriptor::getInputType)
                                .orElse(null))
                        .setType(isUnary ? MethodDescriptor.MethodType.UNARY : MethodDescriptor.MethodType.UNKNOWN)
                        .build(),
                schema);
    }

    String name() {
        return descriptor.getFullMethodName();
    }

    boolean is(Rpc rpc) {
        return rpc.is(descriptor);
    }

    /** Whether the method belongs to a service such as {@code KV}. */
    boolean isOf(String service) {
        return schema.isPresent() && schema.get().getService().getName().equals(service);
    }

    boolean isUnary() {
        return descriptor.getType() == MethodDescriptor.MethodType.UNARY;
    }

    private boolean isRead() {
        return Rpc.named(name()).filter(rpc -> rpc.effect() == Rpc.Effect.READ).isPresent();
    }

    boolean changesPermissions() {
        return isOf("Auth") && !isRead();
    }

    RetryPolicy retryPolicy() {
        return isRead() ? RetryPolicy.REPEATABLE : RetryPolicy.ONCE;
    }

    /** Calls that a member may answer by itself must also work while the cluster has no leader. */
    LeaderRequirement leaderRequirement() {
        boolean mayBeLocal = !isUnary()
                || is(Rpc.MEMBER_LIST)
                || Rpc.named(name()).orElseThrow().has(Rpc.Trait.LOCAL);
        return mayBeLocal ? LeaderRequirement.NOT_REQUIRED : LeaderRequirement.REQUIRED;
    }

    private static final class BytesMarshaller implements MethodDescriptor.Marshaller<byte[]> {
        @Override
        public InputStream stream(byte[] message) {
            return new ByteArrayInputStream(message);
        }

        @Override
        public byte[] parse(InputStream message) {
            try {
                // The length of a compressed message isn't known in advance.
                return message instanceof KnownLength
                        ? message.readNBytes(message.available())
                        : message.readAllBytes();
            } catch (IOException broken) {
                throw Status.INTERNAL
                        .withDescription("cannot read a message: " + broken)
                        .asRuntimeException();
            }
        }
    }
}
