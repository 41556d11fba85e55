package dev.pharos.server.v2;

import com.google.protobuf.ByteString;
import dev.pharos.kvstore.operations.V2Operations;
import dev.pharos.kvstore.v2store.V2Event;
import dev.pharos.kvstore.v2store.V2Exception;
import dev.pharos.kvstore.v2store.V2History;
import dev.pharos.kvstore.v2store.V2Json;
import dev.pharos.kvstore.v2store.V2Listing;
import dev.pharos.kvstore.v2store.V2Store;
import dev.pharos.kvstore.v2store.V2Store.Found;
import dev.pharos.raft.core.RaftStatus;
import dev.pharos.server.http.exchange.CompleteHttpResponse;
import dev.pharos.server.v2.V2Authorizer.DeniedException;
import io.netty.buffer.Unpooled;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/** Handles {@code /v2/keys}: writes, reads, listings and watches. Thread-safe. */
final class V2KeysHandler implements V2Api.Handler {

    private static final int PAGE_BYTES = 64 * 1024;

    private record EncodedEvent(V2Event event, ByteString json) {}

    private final V2Operations operations;
    private final Executor readers;
    private final Set<WatchResponse> watches = ConcurrentHashMap.newKeySet();
    private volatile boolean isStopping;

    /** All watchers of a key ask for the same event at about the same time. */
    private volatile @Nullable EncodedEvent lastEncoded;

    V2KeysHandler(V2Operations operations, Executor readers) {
        this.operations = operations;
        this.readers = readers;
    }

    @Override
    public void handle(V2Call call, byte[] body) {
        // A client may send a watch and a write at once. The sooner this is read, the surer the watch sees the write.
        long index = operations.store().history().index();
        V2KeyRequest request = V2KeyRequest.parse(call.head(), call.exchange().target(), body);
        call.login().requireKey(request, () -> operations.store().find(request.path()));
        if (request.isWrite()) {
            write(call, request);
        } else if (request.fields().getQuorum() && call.head().isGet()) {
            call.await(operations.member().reads().confirm(), confirmed -> read(call, request));
        } else if (request.fields().getWait()) {
            new WatchResponse(call, request, index).start();
        } else {
            read(call, request);
        }
    }

    private void write(V2Call call, V2KeyRequest request) {
        boolean omitsNodes = request.omitsNodes();
        call.await(operations.write(request.fields().toBuilder()), event -> {
            V2Json json =
                    omitsNodes && !event.action().isRemoval() ? new V2Json().action(event) : new V2Json().event(event);
            setIndexes(call, event.index());
            call.respond(event.isCreation() ? 201 : 200, json.take());
        });
    }

    private void setIndexes(V2Call call, long storeIndex) {
        RaftStatus status = operations.member().status();
        call.setIndex(storeIndex);
        call.exchange().addHeader("X-Raft-Index", Long.toString(status.committed()));
        call.exchange().addHeader("X-Raft-Term", Long.toString(status.term()));
    }

    private void read(V2Call call, V2KeyRequest request) {
        V2Store store = operations.store();
        Found found;
        try {
            found = store.get(request.path());
        } catch (V2Exception missing) {
            store.statistics().reads().countFailure(request.scope());
            throw missing;
        }
        store.statistics().reads().countSuccess(request.scope());
        // A key may have become a directory since the first check.
        call.login().requireKey(request, () -> Optional.of(found.node()));
        if (found.node().isDirectory() && call.head().isGet()) {
            new ListingResponse(call, request).sendNextPage();
        } else {
            setIndexes(call, found.index());
            call.respond(
                    200,
                    new V2Json().beginGet(found.node(), V2Store.now()).endGet().take());
        }
    }

    int watchCount() {
        return watches.size();
    }

    void endWatches() {
        isStopping = true;
        watches.forEach(watch -> watch.call.exchange().executor().execute(watch::end));
    }

    /** Sends a directory page by page, as fast as the client reads. The loop and a reader thread own it in turns. */
    private final class ListingResponse {
        private final V2Call call;
        private final V2KeyRequest request;
        private final V2Json json = new V2Json();
        private final long now = V2Store.now();
        private @Nullable V2Listing listing;

        private record Page(ByteString json, Found directory, boolean isLast) {}

        ListingResponse(V2Call call, V2KeyRequest request) {
            this.call = call;
            this.request = request;
        }

        void sendNextPage() {
            try {
                if (call.exchange().isConnected()) {
                    call.await(CompletableFuture.supplyAsync(this::readPage, readers), this::send);
                } else {
                    close();
                }
            } catch (RejectedExecutionException overloaded) {
                close();
                call.fail(overloaded);
            }
        }

        private Page readPage() {
            boolean isLast = true;
            try {
                if (listing == null) {
                    listing = operations.store().list(request.path(), request.scope());
                    Found found = listing.found();
                    call.login().requireKey(request, () -> Optional.of(found.node()));
                    json.beginGet(found.node(), now);
                }
                json.content(listing.nextPage(PAGE_BYTES), now);
                isLast = listing.isComplete();
                return new Page(
                        ByteString.copyFromUtf8((isLast ? json.endGet() : json).take()), listing.found(), isLast);
            } finally {
                if (isLast) {
                    close();
                }
            }
        }

        private void send(Page page) {
            if (!call.exchange().hasBegun()) {
                setIndexes(call, page.directory().index());
                if (page.isLast()) {
                    call.respond(CompleteHttpResponse.of(
                            200,
                            CompleteHttpResponse.JSON,
                            Unpooled.wrappedBuffer(page.json().asReadOnlyByteBuffer())));
                    return;
                }
                call.startResponse();
            }
            call.write(page.json(), page.isLast() ? call.exchange()::endResponse : this::sendNextPage);
        }

        private void close() {
            if (listing != null) {
                listing.close();
            }
        }
    }

    /**
     * Sends the first event of a watch, or all of them as a stream. If events are lost or the client's permission ends,
     * so does the response; the client learns why when it asks again. Owned by the event loop.
     */
    private final class WatchResponse {
        private final V2Call call;
        private final V2KeyRequest request;
        private final V2History.Watch position;
        private boolean isEnded;

        WatchResponse(V2Call call, V2KeyRequest request, long index) {
            this.call = call;
            this.request = request;
            V2Store store = operations.store();

            long since = request.fields().getSince();
            long firstIndex = since == 0 ? index + 1 : since < 0 ? Long.MAX_VALUE : since;
            store.statistics().countWatch();
            if (since != 0) {
                store.history().requireAvailable(firstIndex);
            }
            setIndexes(call, index);
            this.position = new V2History.Watch(request.path(), request.scope(), firstIndex, this::pollLater);
        }

        void start() {
            watches.add(this);
            call.startResponse();
            call.whenDisconnected(this::end);
            poll();
        }

        /** Any thread. */
        private void pollLater() {
            try {
                call.exchange().executor().execute(this::poll);
            } catch (RejectedExecutionException stopping) {
                // The connection closes with its event loop.
            }
        }

        private void poll() {
            if (isEnded || isStopping || !call.exchange().isConnected()) {
                end();
                return;
            }
            try {
                operations.store().history().poll(position).ifPresent(this::send);
            } catch (V2Exception | DeniedException lost) {
                end();
            }
        }

        private void send(V2Event event) {
            call.login()
                    .requireKey(
                            request,
                            () -> Optional.of(event.node())
                                    .filter(node -> node.path().equals(request.path())));
            EncodedEvent encoded = lastEncoded;
            if (encoded == null || !encoded.event().equals(event)) {
                encoded = new EncodedEvent(
                        event, ByteString.copyFromUtf8(new V2Json().event(event).take()));
                lastEncoded = encoded;
            }
            call.write(encoded.json(), request.fields().getStream() ? this::poll : this::end);
        }

        void end() {
            isEnded = true;
            watches.remove(this);
            operations.store().history().cancel(position);
            call.exchange().endResponse();
        }
    }
}
