package dev.pharos.kvstore.operations;

import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.formats.internal.QueuePrefixes;
import dev.pharos.kvstore.auth.Principal;
import dev.pharos.kvstore.index.IndexCursor;
import dev.pharos.kvstore.index.IndexEntry;
import dev.pharos.kvstore.model.ChangeBatch;
import dev.pharos.kvstore.model.Event;
import dev.pharos.kvstore.mvcc.ReadView;
import dev.pharos.kvstore.operations.KvOperations.Freshness;
import dev.pharos.wire.internal.CompletionCause;
import dev.pharos.wire.internal.Multiplexing;
import dev.pharos.wire.proto.etcdserverpb.Compare;
import dev.pharos.wire.proto.etcdserverpb.Compare.CompareTarget;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import dev.pharos.wire.proto.etcdserverpb.TxnResponse;
import dev.pharos.wire.proto.pharospb.ClaimRequest;
import dev.pharos.wire.proto.pharospb.ClaimResponse;
import dev.pharos.wire.proto.pharospb.ItemClaim;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Chooses and claims the items of work queues for their consumers, see {@code pharospb.Queues}. Thread-safe.
 *
 * <p>Only the conditions of the transaction make a claim exclusive. The state of this class only keeps the callers of
 * one member from choosing the same items.
 */
public final class QueueClaims {
    private static final long MAX_WAIT_MILLIS = 100;

    /** These bound the work of one call on its event loop. */
    private static final int MAX_SKIPPED_ITEMS = 256;

    private static final int MAX_SCANS = 3;
    private static final int MAX_ID_BYTES = 64;

    /** The keys of the items whose claims are proposed but not applied yet. */
    private final Set<Bytes> chosen = ConcurrentHashMap.newKeySet();

    /** The calls that wait, in the order of their arrival, by the prefix of their items. */
    @GuardedBy("this")
    private final Map<Bytes, Set<Call>> waiting = new HashMap<>();

    /**
     * Starts a call whose permissions and lengths have already been checked. Completing the future ends a wait.
     *
     * @param loop the current thread, which runs all steps
     */
    public CompletableFuture<ClaimResponse> claim(
            KvOperations kv, Principal principal, ClaimRequest request, ScheduledExecutorService loop) {
        Call call = new Call(kv, principal, request, loop);
        call.after(kv.awaitFreshness(Freshness.LINEARIZABLE, principal.tenant()), fresh -> call.scan());
        // If the caller cancels, its items must not stay reserved for a proposal that may be lost.
        whenDone(call.response, (response, failure) -> call.releaseChosen(), loop);
        return call.response;
    }

    /** Wakes one call for each new item. Called on the apply thread. */
    public synchronized void published(ChangeBatch batch) {
        for (int index = 0; index < batch.events().size() && !waiting.isEmpty(); index++) {
            Event event = batch.events().get(index);
            Set<Call> calls = event.kind() == Event.Kind.PUT ? waiting.get(prefixOf(event.key())) : null;
            if (calls != null) {
                Call first = calls.iterator().next();
                remove(first);
                first.after(CompletableFuture.completedFuture(true), first::respondEmpty);
            }
        }
    }

    private static Bytes prefixOf(Bytes key) {
        int end = key.length();
        while (end > 0 && key.length() - end <= MAX_ID_BYTES && key.byteAt(end - 1) != '/') {
            end--;
        }
        return key.slice(0, end);
    }

    private synchronized void add(Call call) {
        waiting.computeIfAbsent(call.items.key(), none -> new LinkedHashSet<>()).add(call);
    }

    private synchronized void remove(Call call) {
        Set<Call> calls = waiting.get(call.items.key());
        if (calls != null && calls.remove(call) && calls.isEmpty()) {
            waiting.remove(call.items.key());
        }
    }

    /** Owned by its event loop. */
    private final class Call {
        private final KvOperations kv;
        private final Principal principal;
        private final ClaimRequest request;
        private final ScheduledExecutorService loop;
        private final Bytes name;
        private final KeyRange items;
        private final CompletableFuture<ClaimResponse> response = new CompletableFuture<>();
        private final List<IndexEntry> taken = new ArrayList<>();
        private int scans;

        Call(KvOperations kv, Principal principal, ClaimRequest request, ScheduledExecutorService loop) {
            this.kv = kv;
            this.principal = principal;
            this.request = request;
            this.loop = loop;
            this.name = Bytes.fromByteString(request.getName());
            this.items = KeyRange.prefix(key(QueuePrefixes.ITEMS, Bytes.EMPTY));
        }

        private Bytes key(String prefix, Bytes id) {
            return name.concat(Bytes.fromUtf8(prefix)).concat(id);
        }

        private Bytes idOf(Bytes itemKey) {
            return itemKey.slice(items.key().length());
        }

        <T> void after(CompletionStage<T> step, Consumer<T> next) {
            step.thenAcceptAsync(next, loop).exceptionally(failure -> {
                response.completeExceptionally(CompletionCause.of(failure));
                return null;
            });
        }

        void scan() {
            releaseChosen();
            ReadView view = kv.view();
            boolean isAtEnd = scans++ < MAX_SCANS && !response.isDone() && !hasDueItems(view) && choose(view);
            if (!taken.isEmpty()) {
                commit();
            } else if (isAtEnd && request.getWaitMillis() != 0) {
                awaitItem(view);
            } else {
                respondEmpty(false);
            }
        }

        private boolean hasDueItems(ReadView view) {
            Bytes end = key(QueuePrefixes.DELAYED, Bytes.fromByteString(request.getFirstNotDue()));
            return view.count(KeyRange.from(key(QueuePrefixes.DELAYED, Bytes.EMPTY), end)) > 0;
        }

        /** Takes the first free items, and never skips a free one. Returns whether it reached the end of the queue. */
        private boolean choose(ReadView view) {
            long wanted = Math.min(Integer.toUnsignedLong(request.getCount()), Multiplexing.MAX_CLAIM_ITEMS);
            long bytes = 0;
            int skipped = 0;
            IndexCursor item = view.cursor(items);
            while (item.nextLive()) {
                if (taken.size() == wanted
                        || skipped == MAX_SKIPPED_ITEMS
                        || item.keyLength() > items.key().length() + MAX_ID_BYTES) {
                    return false;
                }
                Bytes key = item.key();
                if (chosen.contains(key) || isClaimed(view, key)) {
                    skipped++;
                } else if (bytes + item.pairBytes() > Multiplexing.MAX_CLAIM_BYTES) {
                    return false;
                } else if (tryChoose(key)) {
                    bytes += item.pairBytes();
                    taken.add(item.entry());
                }
            }
            return true;
        }

        /** Another call may have claimed the item, and removed it from the chosen set, since the view was taken. */
        private boolean tryChoose(Bytes key) {
            if (!chosen.add(key)) {
                return false;
            }
            if (isClaimed(kv.member().store().view(), key)) {
                chosen.remove(key);
                return false;
            }
            return true;
        }

        void releaseChosen() {
            taken.forEach(item -> chosen.remove(item.key()));
            taken.clear();
        }

        private boolean isClaimed(ReadView view, Bytes itemKey) {
            IndexEntry claim = view.entry(key(QueuePrefixes.CLAIMS, idOf(itemKey)));
            return claim != null && claim.isLive();
        }

        private void awaitItem(ReadView seen) {
            long millis = Math.min(Integer.toUnsignedLong(request.getWaitMillis()), MAX_WAIT_MILLIS);
            Future<?> timer = loop.schedule(() -> respondEmpty(false), millis, TimeUnit.MILLISECONDS);
            add(this);
            whenDone(response, (ended, failure) -> {
                timer.cancel(false);
                remove(this);
            });
            // An item that was added since the scan has not woken any call.
            if (kv.member().store().view().count(items) > seen.count(items)) {
                respondEmpty(true);
            }
        }

        void respondEmpty(boolean hasNewItem) {
            response.complete(ClaimResponse.newBuilder()
                    .setHeader(kv.member().header(kv.member().store().revision()))
                    .setAskAgain(hasNewItem)
                    .build());
        }

        private void commit() {
            Bytes fence = key(QueuePrefixes.FENCES, Bytes.fromUtf8("lease-" + Long.toHexString(request.getLease())));
            TxnRequest.Builder txn = TxnRequest.newBuilder()
                    .addCompare(hasModRevision(fence, request.getFenceRevision() + 1).toBuilder()
                            .setResult(Compare.CompareResult.LESS));
            taken.forEach(item -> addClaim(txn, item));
            after(kv.txn(principal, txn.build()), result -> {
                if (result.getSucceeded()) {
                    response.complete(responseOf(result));
                } else {
                    scan();
                }
            });
        }

        /** The item must be unchanged, because its size is counted. */
        private void addClaim(TxnRequest.Builder txn, IndexEntry item) {
            Bytes claim = key(QueuePrefixes.CLAIMS, idOf(item.key()));
            txn.addCompare(hasModRevision(item.key(), item.modifiedRevision())).addCompare(hasModRevision(claim, 0));
            txn.addSuccessBuilder().getRequestRangeBuilder().setKey(item.key().toByteString());
            txn.addSuccessBuilder()
                    .getRequestPutBuilder()
                    .setKey(key(QueuePrefixes.ATTEMPTS, idOf(item.key())).toByteString())
                    .setPrevKv(true);
            txn.addSuccessBuilder()
                    .getRequestPutBuilder()
                    .setKey(claim.toByteString())
                    .setValue(request.getToken())
                    .setLease(request.getLease());
        }

        private ClaimResponse responseOf(TxnResponse result) {
            ClaimResponse.Builder claims = ClaimResponse.newBuilder().setHeader(result.getHeader());
            for (int first = 0; first < result.getResponsesCount(); first += 3) {
                var item = result.getResponses(first).getResponseRange().getKvs(0);
                long earlier = result.getResponses(first + 1)
                        .getResponsePut()
                        .getPrevKv()
                        .getVersion();
                claims.addClaims(ItemClaim.newBuilder()
                        .setId(item.getKey().substring(items.key().length()))
                        .setValue(item.getValue())
                        .setAttempts(earlier + 1)
                        .build());
            }
            return claims.build();
        }
    }

    private static Compare hasModRevision(Bytes key, long revision) {
        return Compare.newBuilder()
                .setKey(key.toByteString())
                .setTarget(CompareTarget.MOD)
                .setModRevision(revision)
                .build();
    }
}
