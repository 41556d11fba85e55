package dev.pharos.agent.etcd;

import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.ExtensionRegistryLite;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.pharos.client.internal.channel.ForwardedCall;
import dev.pharos.client.internal.channel.LeaderRequirement;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.CompletionCause;
import dev.pharos.wire.internal.FairBudget.Account;
import dev.pharos.wire.internal.RetryPolicy;
import dev.pharos.wire.internal.Rpc;
import dev.pharos.wire.proto.etcdserverpb.AuthenticateRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import dev.pharos.wire.proto.etcdserverpb.RequestOp;
import dev.pharos.wire.proto.etcdserverpb.ResponseHeader;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Passes a call to the cluster and its responses back, byte for byte, unless a view can answer it. Each side is read
 * only as fast as the other one takes the messages.
 */
final class PassThroughCall extends LocalCall {
    /** Field 1 with a length: the header in all of etcd's responses. */
    private static final int HEADER_TAG = 10;

    private static final int SMALL_RESPONSE_BYTES = 16 << 10;

    private final EtcdMethod method;
    private final Metadata headers;
    private final Context context = Context.current();
    private final Upstream upstream;
    private final PrefixViewReader views;

    private @Nullable ForwardedCall<byte[], byte[]> forwarded;
    private byte @Nullable [] onlyRequest;
    private @Nullable Account unread;

    /** The outcome of a login, for the login queue. */
    private final CompletableFuture<Void> succeeded = new CompletableFuture<>();

    private boolean mayHaveEffect;
    private boolean wantsRequest;
    private boolean wantsResponse;

    PassThroughCall(
            EtcdMethod method,
            ServerCall<byte[], byte[]> call,
            Metadata headers,
            Upstream upstream,
            PrefixViewReader views) {
        super(call, headers);
        this.method = method;
        this.headers = headers;
        this.upstream = upstream;
        this.views = views;
    }

    @Override
    void start() {
        if (!method.isUnary()) {
            connect(method.leaderRequirement(), RetryPolicy.ONCE);
        }
        readRequest();
    }

    private ForwardedCall<byte[], byte[]> connect(LeaderRequirement leader, RetryPolicy retryPolicy) {
        ForwardedCall.Options options = new ForwardedCall.Options(
                headers,
                requiresLeader() ? LeaderRequirement.REQUIRED : leader,
                retryPolicy,
                Upstream.MAX_WAIT,
                Optional.ofNullable(context.getDeadline()));
        forwarded = upstream.channel().forward(method.descriptor(), options, new ResponseListener());
        forwarded.onPartialResponse(this::admit);
        forwarded.request(1);
        return forwarded;
    }

    @Override
    public void onMessage(byte[] request) {
        if (isEnded()) {
            return;
        }
        if (forwarded != null) {
            forwarded.send(request);
            wantsRequest = true;
            resume();
        } else if (onlyRequest == null) {
            onlyRequest = request;
            readRequest();
        } else {
            end(Status.INTERNAL.withDescription("a unary call has more than one request"));
        }
    }

    @Override
    public void onHalfClose() {
        byte[] request = onlyRequest;
        if (forwarded != null) {
            forwarded.halfClose();
        } else if (request == null) {
            end(Status.INTERNAL.withDescription("a unary call has no request"));
        } else if (method.is(Rpc.RANGE)) {
            parse(RangeRequest.parser(), request).ifPresent(range -> views.read(new RangeRead(this, range)));
        } else if (method.is(Rpc.AUTHENTICATE)) {
            parse(AuthenticateRequest.parser(), request).ifPresent(this::logIn);
        } else if (method.is(Rpc.TXN)) {
            forwardTxn(request);
        } else {
            forwardUnary(request, method.leaderRequirement(), method.retryPolicy());
        }
    }

    /** Members count failed logins by address, so those of one local client would lock out all the others. */
    private void logIn(AuthenticateRequest login) {
        Consumer<@Nullable Throwable> onDone = retaining(failure -> {
            if (failure != null && CompletionCause.of(failure) instanceof RejectedExecutionException) {
                end(EtcdError.TOO_MANY_REQUESTS.toStatus());
            }
        });
        whenDone(
                upstream.logins().submit(login.getName(), login.getPassword(), client(), () -> {
                    forwardUnary(login.toByteArray(), method.leaderRequirement(), method.retryPolicy());
                    return succeeded;
                }),
                (nothing, failure) -> onDone.accept(failure));
    }

    private void forwardTxn(byte[] request) {
        TxnRequest txn;
        try {
            txn = TxnRequest.parseFrom(request);
        } catch (InvalidProtocolBufferException malformedOrDeeplyNested) {
            forwardUnary(request, LeaderRequirement.REQUIRED, RetryPolicy.ONCE);
            return;
        }
        List<RequestOp> operations = Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
                .toList();
        if (operations.stream().allMatch(RequestOp::hasRequestRange)) {
            forwardRead(
                    request,
                    operations.stream().allMatch(read -> read.getRequestRange().getSerializable()));
        } else {
            forwardUnary(request, LeaderRequirement.REQUIRED, RetryPolicy.ONCE);
        }
    }

    private void forwardRead(byte[] request, boolean isSerializable) {
        LeaderRequirement leader = isSerializable ? LeaderRequirement.NOT_REQUIRED : LeaderRequirement.REQUIRED;
        forwardUnary(request, leader, RetryPolicy.REPEATABLE);
    }

    private void forwardUnary(byte[] request, LeaderRequirement leader, RetryPolicy retryPolicy) {
        if (!isEnded()) {
            mayHaveEffect = retryPolicy == RetryPolicy.ONCE;
            ForwardedCall<byte[], byte[]> call = connect(leader, retryPolicy);
            call.send(request);
            call.halfClose();
        }
    }

    @Override
    public void onReady() {
        resume();
    }

    private void resume() {
        if (forwarded == null || isEnded()) {
            return;
        }
        if (wantsRequest && forwarded.isReady()) {
            wantsRequest = false;
            readRequest();
        }
        if (wantsResponse && isReady()) {
            wantsResponse = false;
            forwarded.request(1);
        }
    }

    @Override
    protected void onEnded() {
        if (method.is(Rpc.AUTHENTICATE)) {
            // The member may count a login that its client has abandoned.
            succeeded.completeExceptionally(
                    forwarded == null ? new CancellationException() : EtcdError.AUTH_FAILED.toException());
        }
        if (forwarded != null) {
            forwarded.cancel();
        }
        if (method.changesPermissions()) {
            views.onAuthChanged();
        }
    }

    /**
     * Charges a response from its first bytes until the next response or the end of the call. If the budget is
     * exhausted, the call fails. A write fails with a timeout, which tells the client that the write may have been
     * applied.
     */
    private boolean admit(long responseBytes) {
        releaseResponse();
        if (responseBytes >= SMALL_RESPONSE_BYTES && !isEnded()) {
            if (unread == null) {
                context.addListener(ended -> releaseResponse(), upstream.loop());
            }
            unread = upstream.openResponseAccount(this);
            if (!unread.tryCharge(responseBytes)) {
                end((mayHaveEffect ? EtcdError.TIMEOUT : EtcdError.TOO_MANY_REQUESTS).toStatus());
            }
        }
        return !isEnded();
    }

    private void releaseResponse() {
        if (unread != null) {
            unread.close();
        }
    }

    private static long revisionOf(byte[] response) {
        try {
            CodedInputStream fields = CodedInputStream.newInstance(response);
            return fields.readTag() == HEADER_TAG
                    ? fields.readMessage(ResponseHeader.parser(), ExtensionRegistryLite.getEmptyRegistry())
                            .getRevision()
                    : 0;
        } catch (IOException malformed) {
            // The client will report it.
            return 0;
        }
    }

    /** The range request of a call. At most one of {@link #answer}, {@link #fail} and {@link #forward} is called. */
    record RangeRead(PassThroughCall call, RangeRequest request) {
        CallerCredentials caller() {
            return call.caller();
        }

        /** Whether the caller prefers an error to a response while the cluster is unavailable. */
        boolean rejectsStale() {
            return call.requiresLeader();
        }

        void answer(RangeResponse response) {
            if (call.admit(response.getSerializedSize())) {
                call.send(response.toByteArray());
                call.end(Status.OK);
            }
        }

        void fail(Status status, Metadata trailers) {
            call.end(status, trailers);
        }

        /** Passes the request to the cluster. */
        void forward() {
            call.forwardRead(Objects.requireNonNull(call.onlyRequest), request.getSerializable());
        }
    }

    private final class ResponseListener extends ClientCall.Listener<byte[]> {
        @Override
        public void onHeaders(Metadata responseHeaders) {
            sendHeaders(responseHeaders);
        }

        @Override
        public void onMessage(byte[] response) {
            upstream.markAvailable();
            succeeded.complete(null);
            if (method.isUnary()) {
                upstream.observeRevision(revisionOf(response));
            }
            if (!admit(response.length)) {
                return;
            }
            send(response);
            wantsResponse = true;
            resume();
        }

        @Override
        public void onReady() {
            resume();
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            if (method.is(Rpc.AUTHENTICATE)
                    && (status.getCode() == Status.Code.UNAVAILABLE
                            || status.getCode() == Status.Code.FAILED_PRECONDITION)) {
                succeeded.cancel(false);
            }
            end(status, trailers);
        }
    }
}
