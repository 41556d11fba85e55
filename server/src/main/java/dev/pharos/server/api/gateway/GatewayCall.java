package dev.pharos.server.api.gateway;

import com.google.protobuf.Message;
import dev.pharos.server.network.http.json.JsonObjectSplitter;
import dev.pharos.server.network.http.json.ProtobufJsonReader;
import dev.pharos.server.network.http.json.ProtobufJsonReader.InvalidJsonException;
import dev.pharos.wire.error.ErrorExplanation;
import dev.pharos.wire.internal.GrpcRejection;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A gRPC call whose requests are parsed from JSON as the data arrives. Owned by the event loop that executes the call.
 *
 * <p>For a method with a single request, the first JSON object is the request and the rest of the input is ignored;
 * empty input is an empty message. For a method with a stream of requests, every object is a request. The stream ends
 * with the input, or at the first invalid request.
 */
final class GatewayCall extends ClientCall.Listener<Message> {
    private final MethodDescriptor<Message, Message> method;
    private final Message prototype;
    private final ClientCall<Message, Message> call;
    private final int maxMessageBytes;
    private final int maxOperations;
    private final JsonObjectSplitter input = new JsonObjectSplitter();

    /** Null when gRPC has ended the call. A service may still work on it, and must not keep the connection. */
    private @Nullable Client client;

    /** Releases the memory of a single response. */
    private Runnable releaseMemory = () -> {};

    /** The error if there was no memory for the response. */
    private @Nullable Status memoryError;

    private boolean inputEnded;
    private boolean requestsEnded;
    private boolean closed;
    private boolean requestPending;

    /** The parts of the call that refer to its connection. */
    private record Client(GatewayResponse response, Runnable drained) {}

    private GatewayCall(
            Settings settings,
            MethodDescriptor<Message, Message> method,
            Metadata headers,
            GatewayResponse response,
            Runnable drained) {
        this.method = method;
        this.prototype = prototype(method);
        this.client = new Client(response, drained);
        this.maxMessageBytes = settings.maxMessageBytes();
        this.maxOperations = settings.maxOperations();
        MethodDescriptor<Message, Message> called = method.getType().serverSendsOneMessage()
                ? withMemoryLimit(method, headers, settings.responseMemory())
                : method;
        this.call = settings.channel().newCall(called, CallOptions.DEFAULT.withExecutor(settings.loop()));
    }

    /** Reserves memory before a response is parsed; its length is known before that. */
    private MethodDescriptor<Message, Message> withMemoryLimit(
            MethodDescriptor<Message, Message> original, Metadata headers, ResponseMemoryLimiter responseMemory) {
        Marshaller<Message> marshaller = original.getResponseMarshaller();
        Marshaller<Message> limiting = new Marshaller<>() {
            @Override
            public InputStream stream(Message response) {
                return marshaller.stream(response);
            }

            @Override
            public Message parse(InputStream response) {
                try {
                    releaseMemory = responseMemory.reserve(headers, response.available());
                } catch (StatusRuntimeException rejected) {
                    memoryError = rejected.getStatus();
                    throw rejected;
                } catch (IOException broken) {
                    throw new UncheckedIOException(broken);
                }
                return marshaller.parse(response);
            }
        };
        return original.toBuilder(original.getRequestMarshaller(), limiting).build();
    }

    /** What all calls of a connection have in common. */
    record Settings(
            Channel channel,
            Executor loop,
            int maxMessageBytes,
            int maxOperations,
            ResponseMemoryLimiter responseMemory) {
        /** The limit for a request in JSON: Base64 needs a third more, plus names and white space. */
        int maxTextBytes() {
            return 2 * maxMessageBytes + 64 * 1024;
        }
    }

    /**
     * Starts a call.
     *
     * @param drained runs whenever the available input is consumed, so that more can be read
     */
    static GatewayCall open(
            Settings settings,
            MethodDescriptor<Message, Message> method,
            Metadata headers,
            GatewayResponse response,
            Runnable drained) {
        GatewayCall opened = new GatewayCall(settings, method, headers, response, drained);
        opened.call.start(opened, headers);
        opened.call.request(1);
        return opened;
    }

    private static Message prototype(MethodDescriptor<Message, Message> method) {
        if (method.getRequestMarshaller() instanceof MethodDescriptor.PrototypeMarshaller<Message> generated
                && generated.getMessagePrototype() != null) {
            return generated.getMessagePrototype();
        }
        throw new IllegalArgumentException(method.getFullMethodName() + " has no protobuf requests");
    }

    void feed(ByteBuf bytes) {
        if (!requestsEnded && !closed) {
            input.feed(bytes);
            processInput();
        }
    }

    boolean isReady() {
        return call.isReady();
    }

    boolean hasSingleRequest() {
        return method.getType().clientSendsOneMessage();
    }

    /** Bytes of input that wait because the service isn't ready. */
    int waitingBytes() {
        return requestsEnded || closed ? 0 : input.bufferedBytes();
    }

    /** The memory used by the waiting input and an incomplete request. */
    int heldBytes() {
        return input.heldBytes();
    }

    void endOfInput() {
        inputEnded = true;
        processInput();
    }

    /** Cancels the call because the client is gone, with the message of Go's gateway. */
    void cancel() {
        if (!closed) {
            call.cancel("context canceled", null);
        }
    }

    /** The response can accept more data again. */
    void onWritable() {
        if (requestPending && !closed && response().isWritable()) {
            requestPending = false;
            call.request(1);
        }
    }

    private void processInput() {
        if (hasSingleRequest()) {
            processSingleRequest();
        } else {
            processStream();
        }
    }

    private void processSingleRequest() {
        if (requestsEnded || closed) {
            return;
        }
        try {
            Optional<String> object = input.next();
            if (object.isPresent()) {
                send(read(object.get()));
                endRequests();
            } else if (inputEnded && input.bufferedBytes() > 0) {
                reject(Status.INVALID_ARGUMENT.withDescription("unexpected EOF"));
            } else if (inputEnded) {
                send(prototype);
                endRequests();
            }
        } catch (InvalidJsonException malformed) {
            reject(Status.INVALID_ARGUMENT.withDescription(malformed.getMessage()));
        }
    }

    private void processStream() {
        try {
            while (!requestsEnded && !closed && call.isReady()) {
                Optional<String> object = input.next();
                if (object.isEmpty()) {
                    if (inputEnded) {
                        endRequests();
                    }
                    break;
                }
                send(read(object.get()));
            }
        } catch (InvalidJsonException malformed) {
            endRequests();
        }
        if (client != null) {
            client.drained().run();
        }
    }

    private Message read(String object) {
        Message.Builder request = prototype.newBuilderForType();
        ProtobufJsonReader.read(object, request, maxOperations);
        return request.build();
    }

    private void send(Message request) {
        int bytes = request.getSerializedSize();
        if (bytes > maxMessageBytes) {
            reject(GrpcRejection.messageTooLarge(bytes, maxMessageBytes));
        } else {
            call.sendMessage(request);
        }
    }

    private void endRequests() {
        if (!requestsEnded && !closed) {
            requestsEnded = true;
            input.clear();
            call.halfClose();
        }
    }

    /** Ends the call with this status, whatever the service does. */
    void reject(Status status) {
        if (!closed) {
            closed = true;
            input.clear();
            releaseMemory.run();
            call.cancel("rejected by the gateway", null);
            if (hasSingleRequest()) {
                response().reject(status);
            } else {
                response().close(status, "");
            }
        }
    }

    @Override
    public void onReady() {
        processInput();
    }

    @Override
    public void onMessage(Message message) {
        if (closed) {
            releaseMemory.run();
            return;
        }
        respondOrAbort(() -> response().send(message, releaseMemory));
        if (response().isWritable()) {
            call.request(1);
        } else {
            requestPending = true;
        }
    }

    @Override
    public void onClose(Status status, @Nullable Metadata trailers) {
        if (!closed) {
            closed = true;
            input.clear();
            Status result = memoryError == null ? status : memoryError;
            respondOrAbort(() -> response().close(result, ErrorExplanation.find(status, trailers)));
        }
        client = null;
    }

    private GatewayResponse response() {
        return Objects.requireNonNull(client).response();
    }

    private void respondOrAbort(Runnable respond) {
        try {
            respond.run();
        } catch (OutOfMemoryError exhausted) {
            closed = true;
            input.clear();
            releaseMemory.run();
            call.cancel("no direct memory for the response", null);
            response().abort();
        }
    }

    /** Receives the responses and the status of a gateway call. Called on the event loop of the connection. */
    interface GatewayResponse {
        /**
         * Sends a message.
         *
         * @param onSent runs when the message is sent or dropped
         */
        void send(Message message, Runnable onSent);

        /** Ends a call that was never made because its request was invalid. */
        void reject(Status status);

        /** Ends the call with its status, and an explanation that may be empty. */
        void close(Status status, String explanation);

        /** Closes the connection, so that the client notices that the response is incomplete. */
        void abort();

        /** Whether another message can be sent without buffering it. */
        boolean isWritable();
    }
}
