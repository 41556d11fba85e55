package dev.pharos.server.api.gateway;

import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import com.google.protobuf.Message;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.server.api.gateway.JsonResponseEncoder.Text;
import dev.pharos.server.network.http.json.JsonObjectSplitter;
import dev.pharos.server.network.http.json.ProtobufJsonReader;
import dev.pharos.server.network.http.json.ProtobufJsonReader.InvalidJsonException;
import dev.pharos.wire.error.ErrorExplanation;
import dev.pharos.wire.internal.CompletionCause;
import dev.pharos.wire.internal.GrpcRejection;
import dev.pharos.wire.internal.Rpc;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.util.concurrent.EventExecutor;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A gRPC call whose requests are parsed from JSON as the data arrives. Owned by the event loop that executes the call.
 *
 * <p>For a method with a single request, the first JSON object is the request and the rest of the input is ignored;
 * empty input is an empty message. For a method with a stream of requests, every object is a request. The stream ends
 * with the input, or at the first invalid request.
 */
final class GatewayCall extends ClientCall.Listener<CompletableFuture<Text>> {
    private final MethodDescriptor<Message, Message> method;
    private final Message prototype;
    private final ClientCall<Message, CompletableFuture<Text>> call;
    private final int maxMessageBytes;
    private final int maxOperations;
    private final JsonObjectSplitter input = new JsonObjectSplitter();

    /** Null when gRPC has ended the call. A service may still work on it, and must not keep the connection. */
    private @Nullable Client client;

    /** The text of the last response. The end of the call is reported after it. */
    private CompletableFuture<?> lastResponse = CompletableFuture.completedFuture(null);

    /** Completes when the last response has been passed on. */
    private CompletableFuture<?> sent = lastResponse;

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
        this.prototype = prototype(method.getRequestMarshaller());
        this.client = new Client(response, drained);
        this.maxMessageBytes = settings.maxMessageBytes();
        this.maxOperations = settings.maxOperations();
        JsonResponseEncoder.Call responses = new JsonResponseEncoder.Call(
                headers,
                prototype(method.getResponseMarshaller()),
                response.format(),
                settings.loop(),
                !method.getType().serverSendsOneMessage());
        this.call = settings.channel()
                .newCall(
                        method.toBuilder(
                                        method.getRequestMarshaller(),
                                        new TextMarshaller(settings.encoder(), responses))
                                .build(),
                        CallOptions.DEFAULT.withExecutor(settings.loop()));
    }

    /** Converts responses to JSON instead of decoding them. */
    private record TextMarshaller(JsonResponseEncoder encoder, JsonResponseEncoder.Call call)
            implements Marshaller<CompletableFuture<Text>> {
        @Override
        public InputStream stream(CompletableFuture<Text> response) {
            throw new UnsupportedOperationException("the gateway sends no responses to services");
        }

        @Override
        public CompletableFuture<Text> parse(InputStream response) {
            try {
                return encoder.encode(call, response);
            } catch (IOException | OutOfMemoryError failure) {
                return CompletableFuture.failedFuture(failure);
            }
        }
    }

    /** What all calls of a connection have in common. */
    record Settings(
            Channel channel, EventExecutor loop, int maxMessageBytes, int maxOperations, JsonResponseEncoder encoder) {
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

    private static Message prototype(Marshaller<Message> marshaller) {
        if (marshaller instanceof MethodDescriptor.PrototypeMarshaller<Message> generated
                && generated.getMessagePrototype() != null) {
            return generated.getMessagePrototype();
        }
        throw new IllegalArgumentException(marshaller + " does not name its protobuf message");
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
            lastResponse.cancel(false);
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
            GatewayResponse response = response();
            call.cancel("rejected by the gateway", null);
            lastResponse.cancel(false);
            if (hasSingleRequest()) {
                response.reject(status);
            } else {
                response.close(status, "");
            }
        }
    }

    @Override
    public void onReady() {
        processInput();
    }

    @Override
    public void onMessage(CompletableFuture<Text> response) {
        lastResponse = response;
        sent = response.handle((text, failure) -> {
            if (failure == null) {
                sendResponse(text);
            } else {
                onResponseLost(CompletionCause.of(failure));
            }
            return null;
        });
        if (closed) {
            response.cancel(false);
        }
    }

    private void sendResponse(Text text) {
        if (closed) {
            text.drop();
            return;
        }
        respondOrAbort(() -> response().send(text));
        if (!closed && response().isWritable()) {
            call.request(1);
        } else {
            requestPending = true;
        }
    }

    private void onResponseLost(Throwable failure) {
        if (closed) {
            return;
        }
        if (failure instanceof RequestRejectedException noMemory) {
            // The call has already had its effect.
            RequestRejectedException error =
                    Rpc.of(method).effect() == Rpc.Effect.READ ? noMemory : RequestRejectedException.responseDropped();
            end(error.error().toStatus(), error.advice());
            call.cancel("no memory for the response", null);
        } else {
            abort();
        }
    }

    @Override
    public void onClose(Status status, @Nullable Metadata trailers) {
        whenDone(sent, (done, failure) -> {
            if (!closed) {
                end(status, ErrorExplanation.find(status, trailers));
            }
            client = null;
        });
    }

    private void end(Status status, String explanation) {
        closed = true;
        input.clear();
        respondOrAbort(() -> response().close(status, explanation));
    }

    private GatewayResponse response() {
        return Objects.requireNonNull(client).response();
    }

    private void respondOrAbort(Runnable respond) {
        try {
            respond.run();
        } catch (OutOfMemoryError exhausted) {
            abort();
        }
    }

    private void abort() {
        closed = true;
        input.clear();
        GatewayResponse response = response();
        call.cancel("the response cannot be sent", null);
        response.abort();
    }

    /** Receives the responses and the status of a gateway call. Called on the event loop of the connection. */
    interface GatewayResponse {
        /** Returns how the messages must be written. */
        GatewayJson.Format format();

        /** Sends the text of a message, and takes ownership of it. */
        void send(Text text);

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
