package dev.pharos.server.api.v2;

import static dev.pharos.wire.internal.DetachedFutures.detach;
import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import com.google.protobuf.ByteString;
import dev.pharos.kvstore.failpoint.Failpoint;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.kvstore.operations.V2Operations;
import dev.pharos.kvstore.v2store.V2Event;
import dev.pharos.kvstore.v2store.V2Exception;
import dev.pharos.kvstore.v2store.V2History;
import dev.pharos.kvstore.v2store.V2Json;
import dev.pharos.kvstore.v2store.V2Listing;
import dev.pharos.kvstore.v2store.V2Store;
import dev.pharos.kvstore.v2store.V2Store.Found;
import dev.pharos.raft.core.RaftStatus;
import dev.pharos.runtime.budget.FairExecutor;
import dev.pharos.server.api.v2.V2Authorizer.DeniedException;
import dev.pharos.server.config.resources.MemberMemoryPlan;
import dev.pharos.server.network.limits.ReceiveBudget;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.FairBudget;
import dev.pharos.wire.internal.FairBudget.Account;
import dev.pharos.wire.internal.Tenant;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Handles {@code /v2/keys}: writes, reads, listings and watches. Thread-safe. */
final class V2KeysHandler implements V2Api.Handler {

    private static final int PAGE_BYTES = 64 * 1024;

    /** How long a listing waits while the event loops have not taken enough of the earlier pages. */
    private static final Duration PAGE_RETRY_DELAY = Duration.ofMillis(50);

    private record EncodedEvent(long index, boolean isCreation, ByteString json) {

        static EncodedEvent of(V2Event event) {
            return of(event, new V2Json().event(event));
        }

        static EncodedEvent of(V2Event event, V2Json json) {
            return new EncodedEvent(event.index(), event.isCreation(), json.take());
        }
    }

    private record SharedEncoding(long index, CompletableFuture<EncodedEvent> result) {}

    private final V2Operations operations;
    private final FairExecutor readers;
    private final FairBudget memory;
    private final FairBudget pageMemory;
    private final Set<WatchResponse> watches = ConcurrentHashMap.newKeySet();
    private volatile boolean isStopping;

    /** All watchers of a key ask for the same event at about the same time. */
    private volatile @Nullable SharedEncoding lastEncoded;

    V2KeysHandler(V2Operations operations, FairExecutor readers, MemberMemoryPlan plan) {
        this.memory = plan.v2Requests();
        this.pageMemory = plan.v2Pages();
        this.operations = operations;
        this.readers = readers;
    }

    @Override
    public void handle(V2Call call, byte[] body) {
        // A client may send a watch and a write at once. Read the index early, so that the watch sees the write.
        long index = operations.store().history().index();
        V2KeyRequest request = V2KeyRequest.parse(call.head(), call.exchange().target(), body);
        call.setKey(request.path().toKey(), request.scope());
        call.login().requireKey(request, () -> operations.store().find(request.path()));
        if (request.isWrite()) {
            write(call, request, body.length);
        } else if (request.fields().getQuorum() && call.head().isGet()) {
            call.await(operations.member().reads().confirm(), confirmed -> read(call, request));
        } else if (request.fields().getWait()) {
            new WatchResponse(call, request, index).start();
        } else {
            read(call, request);
        }
    }

    private void write(V2Call call, V2KeyRequest request, int bodyBytes) {
        long bytes = (long) bodyBytes + rewrittenBytes(request);
        Account account = memory.open(call.tenant());
        if (!account.tryCharge(2 * bytes + call.exchange().headBytes())) {
            throw new RequestRejectedException(
                    EtcdError.TOO_MANY_REQUESTS,
                    "the pending writes of " + call.tenant() + " have used up its share of the member's memory");
        }
        boolean omitsNodes = request.omitsNodes();
        CompletableFuture<Supplier<EncodedEvent>> response = CompletableFuture.completedFuture(
                        request.fields().toBuilder())
                .thenCompose(fields -> operations.write(call.principal(), fields))
                .whenComplete((event, failure) -> account.close())
                .thenCompose(event -> prepareResponse(event, omitsNodes, call));
        call.await(response, encoding -> {
            EncodedEvent event = encoding.get();
            setIndexes(call, event.index());
            call.respond(event.isCreation() ? 201 : 200, event.json());
        });
    }

    /** A refresh is a short request, but costs the apply thread as much as a write of the key's current value. */
    private int rewrittenBytes(V2KeyRequest request) {
        return request.fields().getRefresh()
                ? operations
                        .store()
                        .find(request.path())
                        .map(node -> node.value().size())
                        .orElse(0)
                : 0;
    }

    /** Runs on the apply thread, which all writes wait for, so it leaves the JSON of nodes to other threads. */
    private CompletableFuture<Supplier<EncodedEvent>> prepareResponse(V2Event event, boolean omitsNodes, V2Call call) {
        if (omitsNodes && !event.action().isRemoval()) {
            EncodedEvent brief = EncodedEvent.of(event, new V2Json().action(event));
            return CompletableFuture.completedFuture(() -> brief);
        }
        if (event.sizeBytes() <= ReceiveBudget.UNCOUNTED_BYTES) {
            return CompletableFuture.completedFuture(() -> EncodedEvent.of(event));
        }
        return encode(event, call, call.tenant()).thenApply(encoded -> () -> encoded);
    }

    /**
     * Encodes an event; any thread. A short request can have a long result, so large events are queued only if there is
     * memory for them.
     */
    private CompletableFuture<EncodedEvent> encode(V2Event event, V2Call call, Tenant payer) {
        int bytes = event.sizeBytes();
        Supplier<EncodedEvent> encoding = () -> EncodedEvent.of(event);
        if (bytes <= ReceiveBudget.UNCOUNTED_BYTES) {
            return CompletableFuture.completedFuture(encoding.get());
        }
        Account account = memory.open(payer);
        if (!account.tryCharge(2L * bytes)) {
            return CompletableFuture.failedFuture(RequestRejectedException.responseDropped());
        }
        try {
            Executor loop = call.exchange().executor();
            Supplier<EncodedEvent> charging = () -> {
                EncodedEvent encoded = encoding.get();
                // Escapes can make the JSON six times as long as the event.
                account.charge(Math.max(0, encoded.json().size() - bytes));
                return encoded;
            };
            return CompletableFuture.supplyAsync(charging, bytes > PAGE_BYTES ? readers.of(payer) : loop)
                    .whenCompleteAsync((encoded, failure) -> account.close(), loop);
        } catch (RejectedExecutionException overloaded) {
            account.close();
            return CompletableFuture.failedFuture(RequestRejectedException.responseDropped());
        }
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
            new ListingResponse(call, request, () -> operations.store().list(found, request.scope())).sendNextPage();
        } else if (found.node().value().size() > PAGE_BYTES) {
            // The value is read again, so that the requests that wait for a reader thread don't fill the heap.
            new ListingResponse(call, request, () -> operations.store().list(request.path(), request.scope()))
                    .sendNextPage();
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

    /**
     * Sends a large value, or a directory page by page, as fast as the client reads. The loop and a reader thread own
     * this object alternately.
     */
    private final class ListingResponse {
        private final V2Call call;
        private final V2KeyRequest request;
        private final Supplier<V2Listing> opening;
        private final V2Json json = new V2Json();
        private final long now = V2Store.now();
        private @Nullable V2Listing listing;

        private record Page(ByteString json, Found found, boolean isLast) {}

        ListingResponse(V2Call call, V2KeyRequest request, Supplier<V2Listing> opening) {
            this.call = call;
            this.request = request;
            this.opening = opening;
        }

        void sendNextPage() {
            try {
                if (call.exchange().isConnected()) {
                    Account account = pageMemory.open(call.tenant());
                    Executor reader = readers.of(call.tenant());
                    call.await(CompletableFuture.supplyAsync(() -> tryReadPage(account), reader), page -> {
                        account.close();
                        page.ifPresentOrElse(this::send, this::retryLater);
                    });
                } else {
                    close();
                }
            } catch (RejectedExecutionException overloaded) {
                close();
                call.fail(overloaded);
            }
        }

        /**
         * Readers can be faster than a busy event loop, so a page is charged until the loop has taken it. Only the
         * total counts: no client can keep a page there, so the wait for this memory always ends.
         */
        private Optional<Page> tryReadPage(Account account) {
            if (pageMemory.usedBytes() >= pageMemory.capacityBytes()) {
                return Optional.empty();
            }
            Page page = readPage();
            account.charge(
                    (long) page.json().size() + page.found().node().value().size());
            return Optional.of(page);
        }

        private void retryLater() {
            detach(call.exchange().schedule(this::sendNextPage, PAGE_RETRY_DELAY));
        }

        private Page readPage() {
            boolean isLast = true;
            try {
                if (listing == null) {
                    listing = opening.get();
                    Found found = listing.found();
                    call.login().requireKey(request, () -> Optional.of(found.node()));
                    json.beginGet(found.node(), now);
                }
                json.content(listing.nextPage(PAGE_BYTES), now);
                isLast = listing.isComplete();
                return new Page((isLast ? json.endGet() : json).take(), listing.found(), isLast);
            } finally {
                if (isLast) {
                    close();
                }
            }
        }

        private void send(Page page) {
            Failpoint.BEFORE_SEND_V2_PAGE.hit();
            if (!call.exchange().hasBegun()) {
                setIndexes(call, page.found().index());
                if (page.isLast()) {
                    call.respond(200, page.json());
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
     * so does the response; the client gets the error when it retries. Owned by the event loop.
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
            SharedEncoding shared = lastEncoded;
            if (shared == null
                    || shared.index() != event.index()
                    || shared.result().isCompletedExceptionally()) {
                shared = new SharedEncoding(event.index(), encode(event, call, Tenant.SERVER));
                lastEncoded = shared;
            }
            whenDone(
                    shared.result(),
                    (encoded, failure) -> {
                        if (failure == null) {
                            call.write(encoded.json(), request.fields().getStream() ? this::poll : this::end);
                        } else {
                            end();
                        }
                    },
                    call.exchange().executor());
        }

        void end() {
            isEnded = true;
            watches.remove(this);
            operations.store().history().cancel(position);
            call.exchange().endResponse();
        }
    }
}
