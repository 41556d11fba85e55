package dev.pharos.server.api.grpc;

import com.google.protobuf.CodedOutputStream;
import dev.pharos.kvstore.failpoint.Failpoint;
import dev.pharos.kvstore.watch.WatchMessage;
import dev.pharos.kvstore.watch.WatchMessage.ResponseOrigin;
import dev.pharos.kvstore.watch.WatchSink;
import dev.pharos.kvstore.watch.WatchSpec;
import dev.pharos.kvstore.watch.WatchStreamHandle;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.GoStatusText;
import dev.pharos.wire.proto.etcdserverpb.WatchRequest;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import java.io.IOException;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One watch stream of one client. It passes requests to the watch hub and sends the hub's responses. The next request
 * is read when the hub has finished the previous one. A client that has half-closed the stream keeps receiving events.
 *
 * <p>gRPC's callbacks come one at a time, on the connection's event loop; only the hub's thread sends.
 */
final class WatchCall implements WatchSink {
    private final ServerCall<WatchRequest, EncodedMessage> call;
    private final Supplier<ResponseOrigin> origin;
    private volatile boolean ended;
    private volatile @Nullable WatchStreamHandle stream;

    private volatile Runnable onFinished = () -> {};

    WatchCall(ServerCall<WatchRequest, EncodedMessage> call, Supplier<ResponseOrigin> origin) {
        this.call = call;
        this.origin = origin;
    }

    /** @param afterwards runs when the call has ended */
    void start(WatchStreamHandle opened, Runnable afterwards) {
        onFinished = afterwards;
        stream = opened;
        call.sendHeaders(new Metadata());
        call.request(1);
    }

    @Override
    public boolean isReady() {
        return call.isReady();
    }

    /** If a response can't be sent, only this stream ends; the hub's thread continues. */
    @Override
    public synchronized void send(WatchMessage message) {
        if (ended || call.isCancelled()) {
            return;
        }
        Failpoint.BEFORE_SEND_WATCH_RESPONSE.hit();
        try {
            call.sendMessage(new WatchResponseMessage(message, origin.get()));
        } catch (RuntimeException | OutOfMemoryError failure) {
            // The call was closed at the same moment because of an invalid request, or gRPC has closed it because the
            // response is too large or direct memory is exhausted.
            closeStream();
        }
    }

    private void closeStream() {
        ended = true;
        WatchStreamHandle opened = stream;
        if (opened != null) {
            opened.close();
        }
    }

    @Override
    public void requestDone() {
        if (!ended) {
            call.request(1);
        }
    }

    @Override
    public synchronized void onEnd(EtcdError error) {
        if (!ended) {
            ended = true;
            try {
                call.close(error.toStatus(), new Metadata());
            } catch (IllegalStateException alreadyClosed) {
                closeStream();
            }
        }
    }

    ServerCall.Listener<WatchRequest> requestListener() {
        return new RequestListener();
    }

    private final class RequestListener extends ServerCall.Listener<WatchRequest>
            implements AuthInterceptor.RejectionListener {
        @Override
        public void onMessage(WatchRequest request) {
            submit(opened -> switch (request.getRequestUnionCase()) {
                case CREATE_REQUEST -> opened.create(WatchSpec.from(request.getCreateRequest()));
                case CANCEL_REQUEST -> opened.cancel(request.getCancelRequest().getWatchId());
                case PROGRESS_REQUEST -> opened.requestProgress();
                case REQUESTUNION_NOT_SET -> readNext();
            });
        }

        @Override
        public void onRejected(EtcdError error) {
            submit(opened -> opened.reject(GoStatusText.of(error.toStatus())));
        }

        /** @param request returns whether the hub has accepted it */
        private void submit(Predicate<WatchStreamHandle> request) {
            WatchStreamHandle opened = stream;
            if (opened != null && !ended && !request.test(opened)) {
                onEnd(EtcdError.TOO_MANY_REQUESTS);
                opened.close();
            }
        }

        private boolean readNext() {
            call.request(1);
            return true;
        }

        @Override
        public void onReady() {
            WatchStreamHandle opened = stream;
            if (opened != null) {
                opened.onReady();
            }
        }

        @Override
        public void onCancel() {
            finish();
        }

        @Override
        public void onComplete() {
            finish();
        }

        private void finish() {
            closeStream();
            onFinished.run();
        }
    }

    /** A {@code WatchResponse} that encodes itself. */
    record WatchResponseMessage(WatchMessage message, ResponseOrigin origin) implements EncodedMessage {
        @Override
        public long sizeBytes() {
            return message.encodedSize(origin);
        }

        @Override
        public void writeTo(CodedOutputStream out) throws IOException {
            message.writeTo(out, origin);
        }
    }
}
