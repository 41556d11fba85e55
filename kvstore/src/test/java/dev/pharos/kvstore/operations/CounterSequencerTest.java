package dev.pharos.kvstore.operations;

import static dev.pharos.kvstore.validation.TestRequests.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.pharos.kvstore.backend.Backend;
import dev.pharos.kvstore.backend.Backend.BackendOptions;
import dev.pharos.kvstore.mvcc.MvccStore;
import dev.pharos.kvstore.mvcc.MvccStore.LeaseAttachmentListener;
import dev.pharos.kvstore.mvcc.MvccStore.StoreOptions;
import dev.pharos.kvstore.mvcc.WriteTxn;
import dev.pharos.raft.model.Entry;
import dev.pharos.raft.model.EntryType;
import dev.pharos.raft.model.Payload;
import dev.pharos.testkit.resource.ResourceStack;
import dev.pharos.wire.proto.etcdserverpb.InternalRaftRequest;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import dev.pharos.wire.proto.pharospb.AddRequest;
import dev.pharos.wire.value.Bytes;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a flood of additions can cost the raft loop. */
final class CounterSequencerTest {
    private static final int FLOOD = 2000;

    @AutoClose
    private final ResourceStack resources = new ResourceStack();

    private CounterSequencer sequencer;

    @BeforeEach
    void open(@TempDir Path folder) {
        Backend backend = resources.push(Backend.open(folder, BackendOptions.defaults()));
        MvccStore store =
                resources.push(MvccStore.open(backend, StoreOptions.defaults(), LeaseAttachmentListener.IGNORED));
        WriteTxn counters = store.begin();
        for (int counter = 0; counter < FLOOD; counter++) {
            counters.put(Bytes.fromUtf8("n" + counter), Bytes.fromUtf8("10"), 0);
        }
        counters.end();
        store.publish();
        sequencer = new CounterSequencer(store::view);
    }

    private Payload propose(String key) {
        AddRequest request = AddRequest.newBuilder()
                .setKey(bytes(key))
                .setAddend(1)
                .setTurnPrefix(bytes("turn/"))
                .build();
        return sequencer.beforeAppend(
                Payload.wrap(CounterSequencer.commandOf(request).build().toByteArray()));
    }

    /** Returns the sum that the command would write; empty if it was not filled in, and so has no effect. */
    private OptionalLong increment(String key) throws InvalidProtocolBufferException {
        TxnRequest txn = InternalRaftRequest.parseFrom(propose(key).array()).getTxn();
        return txn.getCompare(0).getVersion() < 0
                ? OptionalLong.empty()
                : OptionalLong.of(Long.parseLong(
                        txn.getSuccess(0).getRequestPut().getValue().toStringUtf8()));
    }

    @Test
    void a_flood_of_cold_counters_waits_for_the_next_iteration_while_busy_and_new_ones_continue()
            throws InvalidProtocolBufferException {
        sequencer.afterAppend(List.of(new Entry(EntryType.NORMAL, 1, 5, propose("n0"))), 4);
        int filledIn = 0;
        for (int counter = 1; counter < FLOOD; counter++) {
            filledIn += increment("n" + counter).isPresent() ? 1 : 0;
        }
        assertThat(filledIn).isBetween(1, 100);
        assertThat(increment("n0")).hasValue(12);
        assertThat(increment("new")).hasValue(1);
        assertThat(increment("n1000")).isEmpty();

        sequencer.afterAppend(List.of(), 4);

        assertThat(increment("n1000")).hasValue(11);
    }

    @Test
    void a_limited_number_of_additions_is_remembered() throws InvalidProtocolBufferException {
        List<Long> sums = new ArrayList<>();
        for (int addition = 0; addition < FLOOD; addition++) {
            sums.add(increment("hot").orElseThrow());
        }

        assertThat(sums).startsWith(1L, 2L, 3L).allMatch(sum -> sum < FLOOD / 2);
    }
}
