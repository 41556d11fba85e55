package dev.pharos.recovery.undo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import dev.pharos.client.Client;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.Kv;
import dev.pharos.client.kv.Operation;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.kvstore.backup.UndoPlan;
import dev.pharos.kvstore.backup.UndoPlan.Action;
import dev.pharos.recipes.atomic.DistributedAtomicLong;
import dev.pharos.recipes.lock.DistributedLock;
import dev.pharos.recipes.queue.QueueOptions;
import dev.pharos.recipes.queue.WorkQueue;
import dev.pharos.recipes.session.Session;
import dev.pharos.recipes.topic.Topic;
import dev.pharos.recovery.backup.LiveCluster;
import dev.pharos.recovery.backup.Moment;
import dev.pharos.runtime.text.ProgressLine;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Lists and reverts changes on a real member. */
@Timeout(120)
final class UndoTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static LocalCluster cluster;
    private static Client client;
    private static Kv kv;
    private static LiveCluster live;

    /** The keys that an undo could not restore because they were written again, and the revisions of its writes. */
    private record Result(List<String> conflicts, Revisions revisions) {}

    @BeforeAll
    static void start(@TempDir Path folder) throws InterruptedException {
        cluster = LocalCluster.start(folder);
        client = Client.builder()
                .endpoints(List.of(cluster.endpoint()))
                .callTimeout(TIMEOUT)
                .build();
        kv = client.kv();
        live = new LiveCluster(client, TIMEOUT);
    }

    @AfterAll
    static void stop() {
        client.close();
        cluster.close();
    }

    /** All revisions have the present time, so that a pause of the machine does not split a series. */
    private static KeyHistory historyOf(String prefix) {
        KeyRange range = KeyRange.prefix(Bytes.fromUtf8(prefix));
        long present = KeyPages.present(live, range).revision();
        JsonObject times = JsonParser.parseString(
                        "{periods:[{revision:" + present + ",time:" + System.currentTimeMillis() + "}]}")
                .getAsJsonObject();
        return new KeyHistory(live, (page, parameters) -> times, range, present);
    }

    private static RecentChanges changesOf(String prefix) throws InterruptedException {
        return RecentChanges.read(historyOf(prefix), 1);
    }

    private static Result revert(String prefix, Revisions revisions) throws InterruptedException {
        KeyHistory history = historyOf(prefix);
        return write(history, revisions.first() - 1, history.changeOf(revisions).orElseThrow());
    }

    private static Result write(KeyHistory history, long before, UndoPlan.Change change) {
        UndoPlan plan = new UndoPlan(
                new KeyPages(live, history.range(), before),
                new KeyPages(live, history.range(), history.present()),
                change);
        List<String> conflicts = new ArrayList<>();
        plan.forEach(step -> {
            assertThat(step.action()).isNotEqualTo(Action.LEASED);
            if (step.action() == Action.CONFLICT) {
                conflicts.add(step.key().toStringUtf8());
            }
        });
        UndoWriter writer = new UndoWriter(live, ProgressLine.disabled(), 0);
        writer.write(plan);
        return new Result(conflicts, writer.revisions());
    }

    private static Map<String, String> stored(String prefix) {
        return kv.scan(Get.prefix(prefix))
                .collect(Collectors.toMap(
                        pair -> pair.key().toUtf8(), pair -> pair.value().toUtf8()));
    }

    /** Applies random writes to a prefix of the cluster and to models of it. */
    private record Workload(String prefix, Random random) {
        /** Commits one transaction, and returns the keys whose state it changed in the cluster. */
        Set<String> step(int maxKeys, Map<String, String> actual, List<Map<String, String>> others) {
            Map<String, Optional<String>> writes = new HashMap<>();
            random.ints(1 + random.nextInt(maxKeys), 0, 12)
                    .mapToObj(number -> prefix + number)
                    .forEach(key ->
                            // Deleting a missing key leaves no trace in any history.
                            writes.put(
                                    key,
                                    Optional.of("v" + random.nextInt(4))
                                            .filter(value -> !actual.containsKey(key) || random.nextBoolean())));
            kv.commit(Txn.of(writes.entrySet().stream()
                    .map(write -> write.getValue()
                            .<Operation>map(value -> Put.of(write.getKey(), value))
                            .orElse(Delete.key(write.getKey())))
                    .toArray(Operation[]::new)));
            Stream.concat(Stream.of(actual), others.stream())
                    .forEach(model ->
                            writes.forEach((key, value) -> model.compute(key, (same, old) -> value.orElse(null))));
            return writes.keySet();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
    void the_result_equals_the_history_without_the_mistake(int seed) throws Exception {
        Workload work = new Workload("model" + seed + "/", new Random(seed));
        Map<String, String> actual = new HashMap<>();
        Map<String, String> withoutMistake = new HashMap<>();
        IntStream.range(0, 15).forEach(step -> work.step(2, actual, List.of(withoutMistake)));
        long first = kv.get(Get.key("any")).revision() + 1;
        IntStream.rangeClosed(0, seed % 3).forEach(step -> work.step(12, actual, List.of()));
        Set<String> writtenLater = new HashSet<>();
        IntStream.range(0, seed / 2)
                .forEach(step -> writtenLater.addAll(work.step(2, actual, List.of(withoutMistake))));

        Result undo = revert(work.prefix(), Revisions.of(first, first + seed % 3));

        assertThat(stored(work.prefix())).isEqualTo(withoutMistake);
        assertThat(writtenLater).containsAll(undo.conflicts());
        if (!actual.equals(withoutMistake)) {
            revert(work.prefix(), undo.revisions());
            assertThat(stored(work.prefix())).isEqualTo(actual);
        }
    }

    @Test
    void a_list_of_revisions_must_not_leave_out_a_write_that_a_listed_one_replaced() {
        long first = kv.put("gap/a", "1").revision();
        kv.put("gap/k", "1");
        kv.delete("gap/k");

        assertThatThrownBy(() -> revert("gap/", Revisions.parse(first + "," + (first + 2))))
                .hasMessageContainingAll("gap/k", "one range at a time");
    }

    @Test
    void the_writes_of_a_loop_are_one_change() throws Exception {
        kv.commit(Txn.of(Stream.of("a b c d e f g".split(" "))
                .map(key -> Put.of("loop/" + key, "1"))
                .toArray(Operation[]::new)));
        long lease = client.leases().grant(Duration.ofHours(1));
        long first = kv.delete("loop/a").revision();
        kv.delete("loop/b");
        kv.put("loop/other", "1");
        Stream.of("c", "d").forEach(key -> kv.delete("loop/" + key));
        kv.put(Put.of("loop/up", "1").withLease(lease));
        Stream.of("e", "f").forEach(key -> kv.delete("loop/" + key));
        kv.put("loop/g", "2");

        Revisions mistake = changesOf("loop/").likelyMistake();
        assertThat(mistake)
                .hasToString("%d..%d,%d..%d,%d..%d", first, first + 1, first + 3, first + 4, first + 6, first + 7);
        revert("loop/", mistake);
        assertThat(stored("loop/")).hasSize(9).containsEntry("loop/g", "2");

        String list = changesOf("loop/").text();
        assertThat(list.lines().skip(1).findFirst().orElseThrow()).doesNotContain("probably");
        assertThat(list).contains("(probably undone)", "(probably an undo)");
    }

    /** Runs 30 jobs, each with a lock, a counter, a message and a write of the application's own state. */
    private static void work(Session session, String prefix) throws InterruptedException {
        try (WorkQueue mail = WorkQueue.of(session, prefix + "queues/mail")) {
            for (int i = 0; i < 30; i++) {
                mail.add("invoice " + i);
                DistributedLock.of(session, prefix + "locks/mail")
                        .acquire(TIMEOUT)
                        .close();
                mail.poll(TIMEOUT).orElseThrow().ack();
                DistributedAtomicLong.of(client, prefix + "counters/sent").increment();
                Topic.of(client, prefix + "topics/sent").publish("invoice " + i);
                kv.put(prefix + "data/last", "invoice " + i);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"apps/listing/", "listing/"})
    void the_traffic_of_recipes_does_not_hide_the_mistake(String prefix) throws Exception {
        kv.put(prefix + "data/rate", "1");
        long mistake = kv.put(prefix + "data/rate", "100").revision();
        try (Session session = Session.open(client, TIMEOUT)) {
            work(session, prefix);
        }

        RecentChanges recent = changesOf(prefix);

        assertThat(recent.likelyMistake()).hasToString(Long.toString(mistake));
        assertThat(recent.text())
                .doesNotContain("queues", "locks", "topics", ".pharos")
                .contains("data/last (written 29 times)");
    }

    @Test
    void neither_a_range_nor_a_reset_repeats_a_job_or_rewinds_a_counter() throws Exception {
        String prefix = "apps/rewind/";
        try (Session session = Session.open(client, TIMEOUT)) {
            WorkQueue queue = WorkQueue.of(session, prefix + "queues/other");
            queue.add("done later");
            DistributedLock.of(session, prefix + "locks/early").acquire(TIMEOUT);
            long good = kv.put(prefix + "data/rate", "1").revision();
            long first = kv.delete(prefix + "data/rate").revision();
            queue.poll(TIMEOUT).orElseThrow().ack();
            long traffic = kv.get(Get.key("any")).revision();
            work(session, prefix);
            DistributedLock.of(session, prefix + "locks/late").acquire(TIMEOUT);
            queue.add("still waiting");
            Map<String, String> expected = new HashMap<>(stored(prefix));
            expected.put(prefix + "data/rate", "1");

            assertThatThrownBy(() -> historyOf(prefix).forcedChangeOf(Revisions.of(traffic, traffic)))
                    .hasMessageContaining("ordinary traffic");
            revert(prefix, Revisions.of(first, traffic));
            assertThat(stored(prefix)).isEqualTo(expected);

            write(historyOf(prefix), good, UndoPlan.Change.everything(Set.of()));
            expected.remove(prefix + "data/last");
            assertThat(stored(prefix)).isEqualTo(expected);
        }
    }

    @Test
    void a_deleted_queue_and_a_deleted_counter_are_restored_once() throws Exception {
        String prefix = "apps/loss/";
        try (Session session = Session.open(client, TIMEOUT)) {
            WorkQueue queue = WorkQueue.of(session, prefix + "queues/mail");
            DistributedAtomicLong counter = DistributedAtomicLong.of(client, prefix + "counters/sent");
            counter.add(7);
            queue.add("invoice");
            Topic.of(client, prefix + "topics/sent").publish("receipt");
            long mistake = kv.delete(Delete.prefix(prefix)).revision();

            assertThat(changesOf(prefix).lastLoss()).hasValue(mistake);
            revert(prefix, changesOf(prefix).likelyMistake());
            assertThat(stored(prefix + "topics/sent/m/")).isEmpty();
            assertThat(stored(prefix + "topics/sent/s/")).isEmpty();
            assertThat(counter.increment()).isEqualTo(8);
            queue.poll(TIMEOUT).orElseThrow().ack();

            KeyHistory history = historyOf(prefix);
            write(
                    history,
                    mistake - 1,
                    history.forcedChangeOf(Revisions.of(mistake, mistake))
                            .orElseThrow()
                            .ignoringLaterWrites());
            assertThat(queue.sizes().waiting()).isZero();
            assertThat(counter.get()).isEqualTo(8);
        }
    }

    @Test
    void moments_are_revisions_ages_and_times_of_this_zone() {
        Clock clock = Clock.fixed(Instant.parse("2026-12-25T12:00:00Z"), ZoneId.of("Europe/Berlin"));
        assertThat(Moment.parse("to", "17", clock)).isEqualTo(new Moment.Revision(17));
        for (String text :
                List.of("1h", "60m", "12:00", "2026-12-25 12:00", "2026-12-25T11:00:00Z", "2026-12-25T16:30+05:30")) {
            assertThat(Moment.parse("to", text, clock)).as(text).hasToString("2026-12-25T11:00:00Z");
        }
        assertThatThrownBy(() -> Moment.parse("to", "13:01", clock)).hasMessageContaining("in the future");
        for (String text : List.of("0", "yesterday", "25:00", "99999999999999999999")) {
            assertThatThrownBy(() -> Moment.parse("to", text, clock)).hasMessageContaining("must be a revision");
        }
    }

    @Test
    void a_counter_that_was_overwritten_or_has_started_again_is_raised_on_request() throws Exception {
        String key = "apps/raise/counters/tickets";
        DistributedAtomicLong counter = DistributedAtomicLong.of(client, key);
        counter.add(685);
        for (LongSupplier mistake : List.<LongSupplier>of(
                () -> kv.put(key, "0").revision(), () -> kv.delete(key).revision())) {
            long revision = mistake.getAsLong();
            counter.increment();

            KeyHistory history = historyOf("apps/raise/");
            write(
                    history,
                    revision - 1,
                    history.forcedChangeOf(Revisions.of(revision, revision))
                            .orElseThrow()
                            .ignoringLaterWrites());

            assertThat(counter.get()).isEqualTo(685);
        }
    }

    @Test
    void a_reset_outside_an_application_leaves_a_busy_counter_alone() throws Exception {
        long good = kv.put("plain/data/rate", "1").revision();
        try (Session session = Session.open(client, TIMEOUT)) {
            work(session, "plain/");
        }
        kv.put("plain/data/rate", "100");

        write(historyOf("plain/"), good, UndoPlan.Change.everything(Set.of()));

        assertThat(stored("plain/")).containsEntry("plain/data/rate", "1").containsEntry("plain/counters/sent", "30");
    }

    @Test
    void deleted_items_are_a_loss_also_under_a_narrow_prefix_or_as_a_single_dead_letter() throws Exception {
        try (Session session = Session.open(client, TIMEOUT)) {
            WorkQueue queue = WorkQueue.of(
                    session, "apps/few/queues/mail", QueueOptions.defaults().withMaxAttempts(1));
            Stream.of("poison", "a", "b").forEach(queue::add);
            queue.poll(TIMEOUT).orElseThrow().fail("cannot parse");
        }
        kv.put("apps/few/data/rate", "1");
        long items = kv.delete(Delete.prefix("apps/few/queues/mail/i/")).revision();
        long all = kv.delete(Delete.prefix("apps/few/")).revision();

        assertThat(changesOf("apps/few/queues/mail/i/").lastLoss()).hasValue(items);
        assertThat(changesOf("apps/few/").lastLoss()).hasValue(all);
    }

    @Test
    void the_keys_of_finished_jobs_are_known_after_a_compaction() throws Exception {
        long old = kv.put("again/old", "1").revision();
        kv.put("again/old", "2");
        kv.compact(kv.put("again/old", "3").revision());
        kv.put("again/job", "1");
        kv.delete("again/job");

        assertThat(historyOf("again/").keysWrittenAfter(old)).contains(ByteString.copyFromUtf8("again/job"));
    }

    @Test
    void neither_a_discarded_dead_letter_nor_a_part_of_a_queue_looks_like_a_loss() throws Exception {
        try (Session session = Session.open(client, TIMEOUT)) {
            WorkQueue queue = WorkQueue.of(
                    session, "apps/parts/queues/mail", QueueOptions.defaults().withMaxAttempts(1));
            Stream.of("good", "poison").forEach(queue::add);
            queue.poll(TIMEOUT).orElseThrow().ack();
            queue.poll(TIMEOUT).orElseThrow().fail("cannot parse");
            queue.deadLetters().discard(queue.deadLetters().list(1).get(0));
        }

        assertThat(changesOf("apps/parts/").revisionCount()).isZero();
        assertThat(changesOf("apps/parts/queues/mail/i/").revisionCount()).isZero();
    }
}
