package dev.pharos.recipes.topic;

import dev.pharos.client.Client;
import dev.pharos.client.kv.AsyncKv;
import dev.pharos.client.kv.Compare;
import dev.pharos.client.kv.Compare.Operator;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.GetResult;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.kv.TxnResult;
import dev.pharos.client.model.KeyValue;
import dev.pharos.recipes.internal.retry.RetryingCall;
import dev.pharos.recipes.internal.retry.RetryingCall.RetryResult;
import dev.pharos.recipes.internal.retry.Timeouts;
import dev.pharos.recipes.internal.telemetry.Telemetry;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The client, keys and segments that the classes of a topic share. */
record TopicStorage(Client client, TopicKeys keys) {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /**
     * A segment of the topic.
     *
     * @param revision the create revision: all messages in this segment have later revisions, and none is later
     *     than the start of the next segment
     */
    record Segment(long number, long revision, Instant startedAt) {}

    AsyncKv kv() {
        return client.kv().async();
    }

    /** Commits an idempotent transaction, and retries it for 30 seconds. */
    CompletableFuture<RetryResult<TxnResult>> commitWithRetries(Txn txn) {
        return RetryingCall.start(client, Timeouts.notExpired(TIMEOUT), () -> kv().commit(txn));
    }

    Get allSegments() {
        return Get.prefix(keys.segmentsPrefix());
    }

    List<Segment> segments(GetResult response) {
        return response.keyValues().stream().map(this::segment).toList();
    }

    private Segment segment(KeyValue pair) {
        return new Segment(
                keys.segment(pair),
                pair.createRevision(),
                Instant.parse(pair.value().toUtf8()));
    }

    /** Starts a segment, which closes the one before. Does nothing if another publisher has started it. */
    CompletableFuture<?> startSegment(long number) {
        Bytes segments = Bytes.fromUtf8(keys.segmentsPrefix());
        Compare first = Compare.createRevision(segments, Operator.EQUAL, 0).forAll(KeyRange.prefix(segments));
        Txn start = number == 1 ? Txn.when(first) : Txn.when(isCurrent(number - 1));
        return commitWithRetries(
                start.then(Put.of(keys.segment(number), Instant.now().toString())));
    }

    /** The conditions under which messages go to this segment. */
    Compare[] isCurrent(long number) {
        return new Compare[] {Compare.exists(keys.segment(number)), Compare.absent(keys.segment(number + 1))};
    }

    /** The offset of the last deleted message; 0 if there is none. */
    static long lastDeleted(GetResult response) {
        return response.first()
                .map(pair -> Long.parseLong(pair.value().toUtf8()))
                .orElse(0L);
    }

    static TopicRetention retention(GetResult response) {
        return response.first()
                .map(pair -> TopicRetention.parse(pair.value().toUtf8()))
                .orElse(TopicRetention.defaults());
    }

    Telemetry telemetry() {
        return new Telemetry(client, keys.name());
    }
}
