package dev.pharos.server.security;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import dev.pharos.server.RecordingStreamObserver;
import dev.pharos.server.blackbox.Connection;
import dev.pharos.wire.error.ErrorExplanation;
import dev.pharos.wire.proto.etcdserverpb.AuthGrpc;
import dev.pharos.wire.proto.etcdserverpb.AuthenticateResponse;
import dev.pharos.wire.proto.etcdserverpb.ClusterGrpc;
import dev.pharos.wire.proto.etcdserverpb.KVGrpc;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrpc;
import dev.pharos.wire.proto.etcdserverpb.MaintenanceGrpc;
import dev.pharos.wire.proto.etcdserverpb.WatchGrpc;
import dev.pharos.wire.proto.etcdserverpb.WatchResponse;
import dev.pharos.wire.proto.pharospb.Answer;
import dev.pharos.wire.proto.pharospb.AnswerBatch;
import dev.pharos.wire.proto.pharospb.BackupsGrpc;
import dev.pharos.wire.proto.pharospb.Call;
import dev.pharos.wire.proto.pharospb.CallBatch;
import dev.pharos.wire.proto.pharospb.CallsGrpc;
import dev.pharos.wire.proto.pharospb.ConsoleGrpc;
import dev.pharos.wire.proto.pharospb.ConsumersGrpc;
import dev.pharos.wire.proto.pharospb.CountersGrpc;
import dev.pharos.wire.proto.pharospb.InstancesGrpc;
import dev.pharos.wire.proto.pharospb.MembersGrpc;
import dev.pharos.wire.proto.pharospb.QueuesGrpc;
import dev.pharos.wire.proto.pharospb.TurnsGrpc;
import dev.pharos.wire.proto.v3electionpb.ElectionGrpc;
import dev.pharos.wire.proto.v3lockpb.LockGrpc;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;

/**
 * Calls any method of the API with one token. Requests are written in protobuf's text format.
 *
 * @param token empty for none
 */
record UserClient(Channel channel, String token) {
    /** The methods of all of etcd's services, by their bare names. */
    static final Map<String, MethodDescriptor<Message, Message>> METHODS = methods();

    // All requests and responses are protobuf messages.
    @SuppressWarnings("unchecked")
    private static Map<String, MethodDescriptor<Message, Message>> methods() {
        Map<String, MethodDescriptor<Message, Message>> methods = new TreeMap<>();
        Stream.of(
                        KVGrpc.getServiceDescriptor(),
                        WatchGrpc.getServiceDescriptor(),
                        LeaseGrpc.getServiceDescriptor(),
                        ClusterGrpc.getServiceDescriptor(),
                        MaintenanceGrpc.getServiceDescriptor(),
                        AuthGrpc.getServiceDescriptor(),
                        LockGrpc.getServiceDescriptor(),
                        ElectionGrpc.getServiceDescriptor(),
                        CallsGrpc.getServiceDescriptor(),
                        TurnsGrpc.getServiceDescriptor(),
                        QueuesGrpc.getServiceDescriptor(),
                        CountersGrpc.getServiceDescriptor(),
                        ConsumersGrpc.getServiceDescriptor(),
                        InstancesGrpc.getServiceDescriptor(),
                        ConsoleGrpc.getServiceDescriptor(),
                        MembersGrpc.getServiceDescriptor(),
                        BackupsGrpc.getServiceDescriptor())
                .flatMap(service -> service.getMethods().stream())
                .forEach(
                        method -> methods.put(method.getBareMethodName(), (MethodDescriptor<Message, Message>) method));
        return methods;
    }

    static UserClient anonymous(Connection connection) {
        return new UserClient(connection.channel(), "");
    }

    static Message request(String method, String text) {
        Message.Builder request = ((MethodDescriptor.PrototypeMarshaller<Message>)
                        METHODS.get(method).getRequestMarshaller())
                .getMessagePrototype()
                .newBuilderForType();
        try {
            TextFormat.merge(text, request);
        } catch (TextFormat.ParseException malformed) {
            throw new AssertionError(text, malformed);
        }
        return request.build();
    }

    /** Opens a call. Its requests go to the returned observer. */
    StreamObserver<Message> open(String method, StreamObserver<Message> responses) {
        Metadata headers = new Metadata();
        if (!token.isEmpty()) {
            headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
        }
        Channel withToken = ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
        return ClientCalls.asyncBidiStreamingCall(
                withToken.newCall(METHODS.get(method), CallOptions.DEFAULT), responses);
    }

    /** Sends one request, and returns the first response. A stream is cancelled then. */
    CompletableFuture<Message> start(String method, String text) {
        CompletableFuture<Message> first = new CompletableFuture<>();
        StreamObserver<Message> call = open(method, new StreamObserver<>() {
            @Override
            public void onNext(Message response) {
                first.complete(response);
            }

            @Override
            public void onError(Throwable failure) {
                first.completeExceptionally(failure);
            }

            @Override
            public void onCompleted() {
                first.completeExceptionally(Status.DATA_LOSS.asRuntimeException());
            }
        });
        call.onNext(request(method, text));
        call.onCompleted();
        return METHODS.get(method).getType().serverSendsOneMessage()
                ? first
                : first.whenComplete((response, failure) -> call.onError(Status.CANCELLED.asException()));
    }

    Message call(String method, String text) {
        return start(method, text).join();
    }

    /** Returns {@code OK}, or the error text without etcd's prefix. */
    String outcome(String method, String text) {
        try {
            return call(method, text) instanceof WatchResponse watch && watch.getCanceled()
                    ? withoutPrefix(watch.getCancelReason())
                    : "OK";
        } catch (CompletionException failure) {
            return withoutPrefix(String.valueOf(Status.fromThrowable(failure).getDescription()));
        }
    }

    /** Like {@link #outcome}, for a call that the stream of calls carries. */
    String carriedOutcome(String method, String text) {
        Answer answer = ((AnswerBatch) call("Multiplex", batch(carried(1, method, text)))).getAnswers(0);
        return answer.getCode() == 0 ? "OK" : withoutPrefix(answer.getMessage());
    }

    static Call carried(long id, String method, String text) {
        return Call.newBuilder()
                .setId(id)
                .setMethod(METHODS.get(method).getFullMethodName())
                .setRequest(request(method, text).toByteString())
                .build();
    }

    static String batch(Call... calls) {
        return CallBatch.newBuilder().addAllCalls(List.of(calls)).build().toString();
    }

    static String withoutPrefix(String error) {
        return error.replaceFirst(".*etcdserver: ", "");
    }

    String explanation(String method, String text) {
        return start(method, text)
                .handle((response, failure) ->
                        ErrorExplanation.find(Status.fromThrowable(failure), Status.trailersFromThrowable(failure)))
                .join();
    }

    /** Opens a stream with one request, and waits for its first response. */
    RecordingStreamObserver<Message> stream(String method, String text) throws InterruptedException {
        RecordingStreamObserver<Message> responses = new RecordingStreamObserver<>();
        StreamObserver<Message> call = open(method, responses);
        call.onNext(request(method, text));
        call.onCompleted();
        responses.next();
        return responses;
    }

    static String login(String user) {
        return "name: '%s' password: 'secret-of-%s'".formatted(user, user);
    }

    UserClient logIn(String user) {
        return new UserClient(channel, ((AuthenticateResponse) call("Authenticate", login(user))).getToken());
    }

    UserClient at(Connection other) {
        return new UserClient(other.channel(), token);
    }

    /** Adds a user with a role of the same name. */
    void addUser(String name, String... permissions) {
        call("UserAdd", login(name));
        call("RoleAdd", "name: '" + name + "'");
        call("UserGrantRole", "user: '%s' role: '%s'".formatted(name, name));
        for (String permission : permissions) {
            call("RoleGrantPermission", "name: '%s' perm {%s}".formatted(name, permission));
        }
    }

    /** Adds the user root, enables authentication, and returns a client of root. */
    UserClient enableAuth() {
        addUser("root");
        call("AuthEnable", "");
        return logIn("root");
    }
}
