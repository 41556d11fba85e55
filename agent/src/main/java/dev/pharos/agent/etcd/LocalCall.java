package dev.pharos.agent.etcd;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import dev.pharos.runtime.budget.ChargedCall;
import dev.pharos.wire.internal.CallHeaders;
import dev.pharos.wire.internal.FairBudget.Account;
import dev.pharos.wire.internal.GrpcRejection;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.net.SocketAddress;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/** A call of a local client, with its messages as bytes. It ends once; whatever is sent later is dropped. */
abstract class LocalCall extends ServerCall.Listener<byte[]> {
    private final ServerCall<byte[], byte[]> call;
    private final CallerCredentials caller;
    private final Account memory = ChargedCall.currentAccount();
    private final Optional<ChargedCall<?, ?>> charges = ChargedCall.current();
    private final boolean requiresLeader;
    private boolean hasSentHeaders;
    private boolean isEnded;

    /** Whether gRPC has closed the call after a failed send. It reports the end of the call later. */
    private boolean isBroken;

    protected LocalCall(ServerCall<byte[], byte[]> call, Metadata headers) {
        this.call = call;
        this.caller = CallerCredentials.of(headers);
        this.requiresLeader = CallHeaders.isSet(headers, CallHeaders.HAS_LEADER);
    }

    /** Starts to read requests. */
    void start() {
        readRequest();
    }

    /** Releases what the call holds. Called once, whichever side has ended it. */
    protected abstract void onEnded();

    protected final CallerCredentials caller() {
        return caller;
    }

    /** Returns the account that is charged for the call's memory until the call ends. */
    protected final Account memory() {
        return memory;
    }

    /**
     * Wraps the callback of a wait that a cancellation doesn't stop. The call and its request stay charged until the
     * result is called, which must happen exactly once.
     */
    final <T> Consumer<T> retaining(Consumer<T> callback) {
        charges.ifPresent(ChargedCall::retain);
        return result -> {
            try {
                callback.accept(result);
            } finally {
                charges.ifPresent(ChargedCall::release);
            }
        };
    }

    SocketAddress client() {
        return Objects.requireNonNull(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
    }

    /** Whether the client wants an error instead of responses from a cluster without a leader. */
    protected final boolean requiresLeader() {
        return requiresLeader;
    }

    final boolean isEnded() {
        return isEnded;
    }

    /** Whether the client takes another response without buffering. */
    final boolean isReady() {
        return !isEnded && !isBroken && call.isReady();
    }

    /** Lets one more request arrive. */
    protected final void readRequest() {
        call.request(1);
    }

    /** Parses a request, or ends the call if it is malformed. */
    protected final <Q> Optional<Q> parse(Parser<Q> parser, byte[] request) {
        try {
            return Optional.of(parser.parseFrom(request));
        } catch (InvalidProtocolBufferException malformed) {
            end(GrpcRejection.malformedRequest(String.valueOf(malformed.getMessage())));
            return Optional.empty();
        }
    }

    protected final void sendHeaders(Metadata headers) {
        if (!hasSentHeaders && !isEnded) {
            hasSentHeaders = true;
            call.sendHeaders(headers);
        }
    }

    protected final void send(byte[] response) {
        if (!hasSentHeaders) {
            sendHeaders(new Metadata());
        }
        if (!isEnded && !isBroken) {
            try {
                call.sendMessage(response);
            } catch (OutOfMemoryError exhausted) {
                // The caller may be in a loop over the calls of other clients.
                isBroken = true;
            }
        }
    }

    final void end(Status status) {
        end(status, new Metadata());
    }

    /** Doesn't change the trailers, so several calls may end with the same ones. */
    final void end(Status status, Metadata trailers) {
        if (!isEnded) {
            isEnded = true;
            Metadata copy = new Metadata();
            copy.merge(trailers);
            if (!isBroken) {
                call.close(status, copy);
            }
            onEnded();
        }
    }

    @Override
    public final void onCancel() {
        if (!isEnded) {
            isEnded = true;
            onEnded();
        }
    }

    /** Also called if gRPC has closed the call, as it does for a request that is too large. */
    @Override
    public final void onComplete() {
        onCancel();
    }
}
