package dev.pharos.recipes.queue;

import dev.pharos.client.internal.Futures;
import dev.pharos.client.kv.Compare;
import dev.pharos.client.kv.Compare.Operator;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.Operation;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.kv.TxnResult;
import dev.pharos.client.model.KeyValue;
import dev.pharos.formats.internal.MessageEnvelope;
import dev.pharos.wire.value.Bytes;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The items that a {@link WorkQueue} no longer delivers because too many attempts have failed. The items remain here
 * until they are requeued or discarded. This class is thread-safe.
 */
public final class DeadLetterQueue {
    private final QueueContext context;
    private final QueueKeys keys;

    DeadLetterQueue(QueueContext context) {
        this.context = context;
        this.keys = context.keys();
    }

    /** Returns the first {@code max} dead letters, in queue order. */
    public List<DeadLetter> list(int max) {
        Txn request = Txn.of(
                Get.prefix(keys.deadPrefix()).limit(max),
                Get.prefix(keys.reasonsPrefix()).limit(max));
        TxnResult response = context.client().kv().commit(request);
        Map<String, String> reasons = response.get(1).keyValues().stream()
                .collect(Collectors.toMap(
                        pair -> QueueKeys.removePrefix(keys.reasonsPrefix(), pair.key()),
                        pair -> pair.value().toUtf8()));
        return response.get(0).keyValues().stream()
                .map(pair -> letter(pair, reasons))
                .toList();
    }

    private DeadLetter letter(KeyValue pair, Map<String, String> reasons) {
        String id = QueueKeys.removePrefix(keys.deadPrefix(), pair.key());
        return new DeadLetter(
                id, MessageEnvelope.decode(pair.value()).value(), reasons.getOrDefault(id, ""), pair.modRevision());
    }

    /**
     * Moves an item back to its original position in the queue, and resets its number of attempts. The item is requeued
     * even if the queue is full.
     *
     * @return false if the dead letter no longer exists
     */
    public boolean requeue(DeadLetter letter) {
        Put item = Put.of(
                Bytes.fromUtf8(keys.itemKey(letter.id())), new MessageEnvelope(Map.of(), letter.value()).encode());
        return remove(letter, item, Put.of(keys.additionsKey(), ""));
    }

    /**
     * Deletes a dead letter.
     *
     * @return false if it doesn't exist any more
     */
    public boolean discard(DeadLetter letter) {
        return remove(letter);
    }

    private boolean remove(DeadLetter letter, Operation... operations) {
        Bytes key = Bytes.fromUtf8(keys.deadKey(letter.id()));
        Txn removal = Txn.when(Compare.modRevision(key, Operator.EQUAL, letter.revision()))
                .then(Delete.key(key), Delete.key(keys.reasonKey(letter.id())))
                .then(operations);
        return Futures.await(context.kv().commit(removal)).succeeded();
    }

    @Override
    public String toString() {
        return "DeadLetterQueue[" + keys.name() + "]";
    }
}
