package dev.pharos.client.kv;

import dev.pharos.client.internal.channel.RequestStream;
import dev.pharos.client.internal.channel.StreamListener;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.rpc.KvRpc;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import dev.pharos.wire.proto.etcdserverpb.RangeStreamResponse;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Reads a range from the server's RangeStream. A message is requested only when the reader wants the next page, so a
 * slow reader slows down the server (backpressure). Owner: that of its {@link Scan}.
 */
final class StreamedRangeReader implements AutoCloseable {
    private final RequestStream<RangeRequest> stream;
    private final CompletableFuture<Scan.Page> endOfStream = new CompletableFuture<>();
    private volatile CompletableFuture<Scan.Page> requestedPage = endOfStream;

    StreamedRangeReader(KvRpc rpc, RangeRequest request) {
        this.stream = rpc.rangeStream(request, new PageListener());
    }

    /** Call this only after the previous page has arrived. */
    CompletableFuture<Scan.Page> next() {
        CompletableFuture<Scan.Page> page = new CompletableFuture<>();
        requestedPage = page;
        stream.request(1);
        return page.applyToEither(endOfStream, Function.identity());
    }

    @Override
    public void close() {
        stream.close();
    }

    private final class PageListener implements StreamListener<RangeStreamResponse> {
        @Override
        public void onMessage(RangeStreamResponse message) {
            requestedPage.complete(new Scan.Page(message.getRangeResponse(), false));
        }

        @Override
        public void onEnd(Optional<CallFailedException> failure) {
            failure.ifPresentOrElse(
                    endOfStream::completeExceptionally,
                    () -> endOfStream.complete(new Scan.Page(RangeResponse.getDefaultInstance(), true)));
        }
    }
}
