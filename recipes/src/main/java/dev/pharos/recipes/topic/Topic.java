package dev.pharos.recipes.topic;

import dev.pharos.client.Client;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.kv.Compare;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.kv.TxnResult;
import dev.pharos.client.model.Subscription;
import dev.pharos.recipes.session.Session;
import dev.pharos.wire.value.Bytes;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * A topic with publish and subscribe. Messages are stored, so subscribers that come later get them, too.
 *
 * <pre>{@code
 * Topic orders = Topic.of(client, "topics/orders");
 * orders.subscribe(session, "billing", message -> bill(message.value()));
 * orders.publish("17 apples");
 * }</pre>
 *
 * <p><b>Guarantee.</b> All subscribers get the same messages in the same order, that of their offsets. A message is
 * published exactly once, even if its response is lost. A consumer group keeps its offset, whichever member consumes
 * and even if none does. It gets every message at least once, or an {@link OffsetGap} instead.
 *
 * <p><b>Limits.</b> One member of a group consumes at a time. When it dies, the next one gets the last messages again,
 * and for a moment both may consume if the first one is partitioned. If that does harm, store the offset together with
 * your results, and write only if it is greater. All messages are stored in the memory and on the disk of each member;
 * see {@link TopicRetention}.
 *
 * <p>The name of a topic must not be that of another one plus a slash and more. Thread-safe. A topic needs no closing.
 */
// The futures of the last callbacks in a chain are ignored.
@SuppressWarnings("FutureReturnValueIgnored")
public final class Topic {
    private final TopicStorage storage;
    private final TopicKeys keys;
    private final TopicPublisher publisher;
    private final SegmentRotator rotator;

    private Topic(TopicStorage storage) {
        this.storage = storage;
        this.keys = storage.keys();
        this.publisher = new TopicPublisher(storage);
        this.rotator = new SegmentRotator(storage);
    }

    /**
     * Opens a topic. Writes nothing yet.
     *
     * @param name the prefix of all keys of the topic
     */
    public static Topic of(Client client, String name) {
        return new Topic(new TopicStorage(client, new TopicKeys(name)));
    }

    /**
     * Publishes a message. Returns its offset when it is stored.
     *
     * @throws dev.pharos.client.model.CallFailedException if the servers refuse, or don't answer for 30 seconds
     */
    public long publish(String value) {
        return publish(Bytes.fromUtf8(value));
    }

    /** Publishes a message of bytes, like {@link #publish(String)}. */
    public long publish(Bytes value) {
        return Futures.await(publishAsync(value));
    }

    /**
     * Asynchronous variant of {@link #publish(Bytes)}. After a cancellation the message may have been published or not.
     */
    public CompletableFuture<Long> publishAsync(Bytes value) {
        if (SegmentRotator.isDue()) {
            rotator.rotate();
        }
        return publisher.publish(value);
    }

    /**
     * Subscribes without a group: the listener gets all messages from this position on, and no offset is stored.
     * Returns when the position is known.
     */
    public Subscription subscribe(StartPosition start, TopicListener listener) {
        TopicConsumer consumer = new TopicConsumer(storage, listener, offset -> {}, listener::onEnd);
        consumer.start(offsetBefore(start));
        return consumer::stop;
    }

    /**
     * Subscribes as a member of a consumer group. One member at a time gets the messages; the others take over when it
     * leaves or dies. A new group starts with the oldest stored message. Returns when the group exists; from then on
     * its unread messages are deleted only because of their age or number.
     *
     * @param session when it loses its lease, another member takes over
     */
    public Subscription subscribe(Session session, String group, TopicListener listener) {
        Bytes offsetKey = Bytes.fromUtf8(keys.groupKey(group));
        Txn creation = Txn.when(Compare.absent(offsetKey))
                .then(Put.of(offsetKey, TopicKeys.manualOffset(offsetBefore(StartPosition.EARLIEST))));
        Futures.await(storage.commitWithRetries(creation));
        GroupMember member = new GroupMember(storage, session, group, listener);
        member.join();
        return member;
    }

    /** The offset after which messages are to be delivered. */
    private long offsetBefore(StartPosition start) {
        TxnResult response = Futures.await(storage.commitWithRetries(Txn.of(Get.key(keys.deletedKey()))))
                .value();
        return switch (start.kind()) {
            case BEGINNING -> TopicStorage.lastDeleted(response.get(0));
            case NOW -> response.revision();
            case OFFSET -> Math.max(0, start.offset() - 1);
        };
    }

    /** All consumer groups, each with the offset of its last delivered message. */
    public Map<String, Long> groupOffsets() {
        Map<String, Long> groups = new TreeMap<>();
        storage.client().kv().get(Get.prefix(keys.groupsPrefix())).keyValues().forEach(pair -> {
            String group = pair.key().toUtf8().substring(keys.groupsPrefix().length());
            groups.put(group, TopicKeys.offset(pair));
        });
        return groups;
    }

    /** Sets the offset of a group, to repeat or to skip messages. Creates the group if it doesn't exist. */
    public void seekGroup(String group, StartPosition start) {
        storage.client()
                .kv()
                .put(Put.of(Bytes.fromUtf8(keys.groupKey(group)), TopicKeys.manualOffset(offsetBefore(start))));
    }

    /** Deletes a group and its offset. It should have no members. */
    public void deleteGroup(String group) {
        storage.client().kv().delete(keys.groupKey(group));
    }

    /** Sets the retention for all users of the topic. */
    public void setRetention(TopicRetention retention) {
        storage.client().kv().put(keys.retentionKey(), retention.text());
    }

    public TopicRetention retention() {
        return TopicStorage.retention(storage.client().kv().get(Get.key(keys.retentionKey())));
    }

    /** Deletes messages that retention doesn't keep. Publishers do this by themselves, about once in 200 messages. */
    public void trim() {
        Futures.await(rotator.rotate());
    }

    @Override
    public String toString() {
        return "Topic[" + keys.name() + "]";
    }
}
