package dev.pharos.kvstore.operations;

import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import dev.pharos.kvstore.index.IndexEntry;
import dev.pharos.kvstore.model.RangeQuery;
import dev.pharos.kvstore.mvcc.ReadView;
import dev.pharos.raft.model.Entry;
import dev.pharos.raft.model.Payload;
import dev.pharos.wire.proto.etcdserverpb.Compare;
import dev.pharos.wire.proto.etcdserverpb.InternalRaftRequest;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import dev.pharos.wire.proto.etcdserverpb.TxnResponse;
import dev.pharos.wire.proto.pharospb.AddRequest;
import dev.pharos.wire.proto.pharospb.AddResponse;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Lets concurrent additions to a counter succeed in one sync of the log (ADR 44). Owner: the raft loop.
 *
 * <p>An addition is an ordinary transaction: if the key has this version and value, put the sum. The member that admits
 * it leaves the version, the value and the sum unset. Just before the transaction enters the log, the leader fills in
 * what the key will be after the earlier additions that are not applied yet. This is only a prediction. If it is wrong,
 * because of another write or a new leader, the condition fails and the client retries. Correctness rests on that
 * condition alone.
 */
public final class CounterSequencer {
    /** Up to this magnitude of the value and of the addend, no sum can overflow. */
    public static final long MAX_MAGNITUDE = 1L << 61;

    /** Bounds the memory and the time for a prediction. More concurrent additions than this conflict. */
    private static final int MAX_PENDING = 512;

    /**
     * A read of a value may wait for the disk, and must not delay the raft loop's heartbeats. Further additions
     * conflict, unless their counter is new or has pending additions.
     */
    private static final int MAX_READS_PER_ITERATION = 64;

    private static final long NO_INDEX = Long.MAX_VALUE;

    /** No key has this version, so the command has no effect unless a member fills it in. */
    private static final State UNKNOWN = new State(-1, ByteString.EMPTY);

    private record State(long version, ByteString value) {}

    /** @param index in the log; {@link #NO_INDEX} during the iteration of the raft loop that has proposed it */
    private record Addition(long index, ByteString key, State before, ByteString sum) {}

    private final Supplier<ReadView> store;

    /** The additions that may not be applied yet, in the order of the log. */
    private final Deque<Addition> pending = new ArrayDeque<>();

    /** The counters that this iteration of the raft loop has read from the store. */
    private final Map<ByteString, State> stored = new HashMap<>();

    private int valuesRead;

    public CounterSequencer(Supplier<ReadView> store) {
        this.store = store;
    }

    /** Returns the command for a request. Its first two conditions and its first operation are filled in later. */
    static InternalRaftRequest.Builder commandOf(AddRequest request) {
        KeyRange turns = KeyRange.prefix(Bytes.fromByteString(request.getTurnPrefix()));
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        txn.addCompare(hasVersion(request.getKey(), UNKNOWN)).addCompare(hasVersion(request.getKey(), UNKNOWN));
        txn.addCompareBuilder()
                .setKey(request.getFenceKey())
                .setTarget(Compare.CompareTarget.MOD)
                .setResult(Compare.CompareResult.LESS)
                .setModRevision(request.getFenceRevision() + 1);
        txn.addCompareBuilder()
                .setKey(request.getTurnPrefix())
                .setRangeEnd(turns.rangeEnd().toByteString())
                .setTarget(Compare.CompareTarget.CREATE)
                .setCreateRevision(0);
        // Quotas count this value, which is as long as the longest sum.
        txn.addSuccessBuilder().getRequestPutBuilder().setKey(request.getKey()).setValue(encode(Long.MIN_VALUE));
        txn.addSuccessBuilder()
                .getRequestPutBuilder()
                .setKey(request.getReceiptKey())
                .setValue(request.getReceipt());
        txn.addSuccessBuilder().getRequestRangeBuilder().setKey(request.getKey());
        return InternalRaftRequest.newBuilder().setTxn(txn.build()).setCounterAddend(request.getAddend());
    }

    static AddResponse responseOf(TxnResponse result) {
        AddResponse.Builder response = AddResponse.newBuilder().setHeader(result.getHeader());
        if (result.getSucceeded()) {
            ByteString sum = result.getResponses(2).getResponseRange().getKvs(0).getValue();
            response.setApplied(true).setSum(Long.parseLong(sum.toStringUtf8()));
        }
        return response.build();
    }

    /** Fills in an addition, and returns any other command unchanged. */
    public Payload beforeAppend(Payload command) {
        return additionIn(command).flatMap(this::fillIn).orElse(command);
    }

    private Optional<Payload> fillIn(InternalRaftRequest request) {
        ByteString key = request.getTxn().getCompare(0).getKey();
        State before = predict(key);
        Long number = before.version() == 0
                ? Long.valueOf(0)
                : Longs.tryParse(before.value().toStringUtf8());
        if (number == null || number > MAX_MAGNITUDE || number < -MAX_MAGNITUDE) {
            return Optional.empty();
        }
        ByteString sum = encode(number + request.getCounterAddend());
        InternalRaftRequest.Builder filled = request.toBuilder();
        TxnRequest.Builder txn = filled.getTxnBuilder();
        txn.setCompare(0, hasVersion(key, before));
        txn.setCompare(1, before.version() == 0 ? hasVersion(key, before) : hasValue(key, before));
        txn.getSuccessBuilder(0).getRequestPutBuilder().setValue(sum).setIgnoreLease(before.version() != 0);
        remember(new Addition(NO_INDEX, key, before, sum));
        return Optional.of(Payload.wrap(filled.build().toByteArray()));
    }

    /** An addition that the store has applied already, or that will fail, does not match the state before it. */
    private State predict(ByteString key) {
        State state = stored.computeIfAbsent(key, first -> read(Bytes.fromByteString(key)));
        for (Addition earlier : pending) {
            // If the value could not be read, the oldest pending addition is the best guess.
            if (earlier.key().equals(key) && (earlier.before().equals(state) || state.equals(UNKNOWN))) {
                state = new State(earlier.before().version() + 1, earlier.sum());
            }
        }
        return state;
    }

    private State read(Bytes key) {
        try {
            ReadView view = store.get();
            IndexEntry entry = view.entry(key);
            if (entry == null || !entry.isLive()) {
                return new State(0, ByteString.EMPTY);
            }
            if (entry.pairBytes() > MarkedCommands.MAX_BYTES || ++valuesRead > MAX_READS_PER_ITERATION) {
                return UNKNOWN;
            }
            Bytes value =
                    view.range(RangeQuery.of(KeyRange.single(key))).kvs().get(0).value();
            return new State(entry.version(), value.toByteString());
        } catch (RuntimeException unreadable) {
            // The store was replaced or compacted meanwhile. If it is damaged, the state machine will detect that.
            return UNKNOWN;
        }
    }

    /** Replaces the additions of this iteration with those that have really entered the log. */
    public void afterAppend(List<Entry> entries, long appliedIndex) {
        stored.clear();
        valuesRead = 0;
        long firstNew = entries.isEmpty() ? NO_INDEX : entries.get(0).index();
        while (!pending.isEmpty() && pending.getLast().index() >= firstNew) {
            pending.removeLast();
        }
        while (!pending.isEmpty() && pending.getFirst().index() <= appliedIndex) {
            pending.removeFirst();
        }
        for (Entry entry : entries) {
            if (!entry.changesMembership()) {
                additionIn(entry.data()).ifPresent(request -> remember(entry.index(), request.getTxn()));
            }
        }
    }

    private void remember(long index, TxnRequest txn) {
        State before =
                new State(txn.getCompare(0).getVersion(), txn.getCompare(1).getValue());
        if (before.version() != UNKNOWN.version()) {
            remember(new Addition(
                    index,
                    txn.getCompare(0).getKey(),
                    before,
                    txn.getSuccess(0).getRequestPut().getValue()));
        }
    }

    private void remember(Addition addition) {
        if (pending.size() < MAX_PENDING) {
            pending.add(addition);
        }
    }

    private static Optional<InternalRaftRequest> additionIn(Payload command) {
        return MarkedCommands.parse(command, InternalRaftRequest.COUNTER_ADDEND_FIELD_NUMBER)
                .filter(request -> request.getTxn().getCompareCount() >= 2
                        && request.getTxn().getSuccessCount() > 0);
    }

    private static Compare.Builder hasVersion(ByteString key, State state) {
        return Compare.newBuilder()
                .setKey(key)
                .setTarget(Compare.CompareTarget.VERSION)
                .setVersion(state.version());
    }

    private static Compare.Builder hasValue(ByteString key, State state) {
        return Compare.newBuilder()
                .setKey(key)
                .setTarget(Compare.CompareTarget.VALUE)
                .setValue(state.value());
    }

    private static ByteString encode(long number) {
        return ByteString.copyFromUtf8(Long.toString(number));
    }
}
