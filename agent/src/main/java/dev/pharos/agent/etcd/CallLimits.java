package dev.pharos.agent.etcd;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.pharos.agent.memory.AgentMemoryPlan;
import dev.pharos.runtime.budget.ChargedCall;
import dev.pharos.runtime.budget.ConnectionCloser;
import dev.pharos.runtime.budget.FieldCount;
import dev.pharos.runtime.budget.RequestFrameMeter;
import dev.pharos.runtime.budget.UnreadBytesLimit;
import dev.pharos.wire.error.ErrorExplanation;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.FairBudget;
import dev.pharos.wire.internal.FairBudget.Account;
import dev.pharos.wire.internal.Rpc;
import dev.pharos.wire.internal.Tenant;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import java.io.ByteArrayInputStream;
import java.lang.System.Logger.Level;
import java.net.SocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Charges connections, frames, calls and requests to the address and the connection of their client. The agent can't
 * tell which user a token stands for. Owned by the event loop.
 */
final class CallLimits implements ServerInterceptor {
    private static final System.Logger LOG = System.getLogger(CallLimits.class.getName());
    private static final int CONNECTION_BYTES = 10 * 1024;
    private static final int WAITING_CALL_BYTES = 4 * 1024;
    private static final int MAX_OPERATIONS = 10_000;

    private final ChargedCall.Budgets budgets;
    private final FairBudget connectionMemory;
    private final FairBudget rejectionMemory;
    private final EventLoop loop;
    private final Map<SocketAddress, Channel> connections = new HashMap<>();

    CallLimits(AgentMemoryPlan memory, int maxRequestBytes, EventLoop loop) {
        this.loop = loop;
        this.connectionMemory = memory.endpointConnections();
        this.rejectionMemory = memory.endpointRejections();
        this.budgets = new ChargedCall.Budgets(
                memory.endpointCalls(maxRequestBytes),
                memory.budget().releaseReserve(),
                memory.closedConnections(),
                memory.endpointBuffers(),
                response -> ((byte[]) response).length);
    }

    /** Starts to charge a new connection, or closes it if its address has too many. */
    void admit(Channel connection, GrpcHttp2ConnectionHandler grpc) {
        SocketAddress client = connection.remoteAddress();
        Account own = connectionMemory.open(Tenant.of(client)).evictableBy(() -> abort(connection));
        if (client == null || !own.tryCharge(CONNECTION_BYTES)) {
            abort(connection);
            return;
        }
        Account frames = budgets.calls().open(own.tenant(), connection).evictableWith(own);
        Account waitingCalls = connectionMemory.open(own.tenant(), client);
        connections.put(client, connection);
        connection.closeFuture().addListener(closed -> {
            connections.remove(client, connection);
            own.close();
            frames.close();
            waitingCalls.close();
        });
        grpc.decoder().frameListener(new FrameCharger(grpc, frames, waitingCalls));

        UnreadBytesLimit.install(
                connection,
                rejectionMemory,
                own::tenant,
                bytes -> LOG.log(Level.DEBUG, "disconnected {0}, which does not read its responses", client));
    }

    private static void abort(@Nullable Channel connection) {
        if (connection != null) {
            ConnectionCloser.abort(connection);
        }
    }

    /** Resets the streams for whose frames the client has no room. */
    private static final class FrameCharger extends RequestFrameMeter {
        private final Account frames;
        private final Account waitingCalls;

        FrameCharger(GrpcHttp2ConnectionHandler grpc, Account frames, Account waitingCalls) {
            super(grpc);
            this.frames = frames;
            this.waitingCalls = waitingCalls;
        }

        /**
         * A call is admitted by a task of the event loop, which can read calls much faster than it runs their tasks. So
         * each call is charged until its task has run.
         */
        @Override
        public void onHeadersRead(
                ChannelHandlerContext ctx,
                int streamId,
                Http2Headers headers,
                int dependency,
                short weight,
                boolean exclusive,
                int padding,
                boolean endOfStream)
                throws Http2Exception {
            if (!waitingCalls.tryCharge(WAITING_CALL_BYTES)) {
                throw Http2Exception.streamError(streamId, Http2Error.REFUSED_STREAM, "too many new calls");
            }
            try {
                super.onHeadersRead(ctx, streamId, headers, dependency, weight, exclusive, padding, endOfStream);
            } finally {
                ctx.executor().execute(() -> waitingCalls.release(WAITING_CALL_BYTES));
            }
        }

        @Override
        protected boolean admit(ChannelHandlerContext ctx, Http2Stream stream, long bytes, long messageLength)
                throws Http2Exception {
            if (!frames.tryCharge(bytes)) {
                throw Http2Exception.streamError(stream.id(), Http2Error.ENHANCE_YOUR_CALM, "too many unread requests");
            }
            return true;
        }

        @Override
        protected void release(ChannelHandlerContext ctx, long bytes) {
            frames.release(bytes);
        }
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        SocketAddress client = Objects.requireNonNull(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
        Channel connection = connections.get(client);
        ChargedCall<Q, A> charged = new ChargedCall<>(
                call, Tenant.of(client), budgets, new ChargedCall.Transport(connection, loop, () -> abort(connection)));
        charged.evictableBy(() -> abort(connection));
        if (!charged.tryAdmit(headers)) {
            close(call, overdrawn(charged));
            return new ServerCall.Listener<>() {};
        }
        Context context = charged.addTo(Context.current());
        ServerCall.Listener<Q> service = Contexts.interceptCall(context, charged, headers, next);
        return charged.listen(new RequestCharger<>(charged, service));
    }

    private static StatusRuntimeException overdrawn(ChargedCall<?, ?> call) {
        if (call.keepsTooManyConnections()) {
            return ErrorExplanation.attach(EtcdError.TOO_MANY_REQUESTS.toStatus(), ChargedCall.TOO_MANY_CLOSED);
        }
        return ErrorExplanation.attach(
                EtcdError.TOO_MANY_REQUESTS.toStatus(),
                "the open calls and watches of this client have used up its share of the agent's memory; close some"
                        + " of them");
    }

    private static void close(ServerCall<?, ?> call, StatusRuntimeException error) {
        call.close(error.getStatus(), Objects.requireNonNullElseGet(error.getTrailers(), Metadata::new));
    }

    /** Counts the fields of each request before anything parses it. The service sees a rejected call as cancelled. */
    private static final class RequestCharger<Q> extends SimpleForwardingServerCallListener<Q> {
        private final ChargedCall<Q, ?> call;
        private boolean isRejected;

        RequestCharger(ChargedCall<Q, ?> call, ServerCall.Listener<Q> service) {
            super(service);
            this.call = call;
        }

        @Override
        public void onMessage(Q request) {
            if (isRejected || call.isClosed()) {
                return;
            }
            try {
                hold((byte[]) request);
            } catch (StatusRuntimeException rejection) {
                isRejected = true;
                super.onCancel();
                close(call, rejection);
                return;
            }
            super.onMessage(request);
        }

        private void hold(byte[] request) {
            long fieldBytes = call.getMethodDescriptor().getSchemaDescriptor() instanceof Descriptor type
                    ? FieldCount.check(new ByteArrayInputStream(request), type, MAX_OPERATIONS)
                    : 0;
            if (!call.tryHoldRequest(2L * request.length + fieldBytes, () -> isRelease(request))) {
                throw overdrawn(call);
            }
        }

        private boolean isRelease(byte[] request) {
            try {
                return !Rpc.TXN.is(call.getMethodDescriptor()) || Rpc.TXN.releases(TxnRequest.parseFrom(request));
            } catch (InvalidProtocolBufferException malformed) {
                return false;
            }
        }

        @Override
        public void onHalfClose() {
            if (!isRejected) {
                super.onHalfClose();
            }
        }
    }
}
