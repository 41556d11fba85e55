package dev.pharos.kvstore.watch;

import static dev.pharos.kvstore.watch.WatchEngineHarness.key;
import static dev.pharos.kvstore.watch.WatchEngineHarness.prefix;
import static dev.pharos.kvstore.watch.WatchEngineHarness.since;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.pharos.kvstore.model.ChangeBatch;
import dev.pharos.kvstore.watch.MemoryHistory.Change;
import dev.pharos.kvstore.watch.WatchEngineHarness.Client;
import dev.pharos.kvstore.watch.WatchHubOptions.WatchStreamOptions;
import dev.pharos.kvstore.watch.WatchHubOptions.WatchStreamOptions.LeaderRequirement;
import dev.pharos.kvstore.watch.WatchSpec.WatchFlag;
import dev.pharos.wire.internal.FairBudget;
import dev.pharos.wire.internal.Tenant;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Many watchers of many events need little memory, and don't delay the events of other tenants. */
class WatchFanOutTest {
    private static final int KEYS = 2_000;

    private final WatchEngineHarness bench =
            new WatchEngineHarness(WatchHubOptions.defaults().withRecentBytes(1 << 20));
    private final FairBudget memory = new FairBudget(1L << 30);

    private Client watch(String user, WatchSpec spec) {
        FairBudget.Account account = memory.open(new Tenant(Tenant.Kind.USER, user));
        Client client =
                bench.new Client(RecordingSink.open(), new WatchStreamOptions(LeaderRequirement.NOT_NEEDED, account));
        bench.engine.create(client.stream, spec);
        client.sink.take();
        return client;
    }

    private List<Client> crowd(int size, WatchSpec spec) {
        return Stream.generate(() -> watch("crowd", spec)).limit(size).toList();
    }

    private void write(IntFunction<Change> change) {
        bench.batchQueue.put(
                bench.history.txn(IntStream.range(0, KEYS).mapToObj(change).toArray(Change[]::new)));
    }

    /** Lets the hub forget the recent events, as after a restart. */
    private void forgetRecentEvents() {
        bench.batchQueue.discard(bench.history.revision());
        bench.settle();
    }

    /** Runs one turn and at most one read of the history. */
    private void step() {
        bench.turn();
        WatchEngineHarness.runOne(bench.atWorker);
        WatchEngineHarness.runOne(bench.atHome);
    }

    private static int eventsOf(Client client) {
        return client.sink.take().stream()
                .mapToInt(response -> response.getEventsCount())
                .sum();
    }

    @Test
    void another_tenant_gets_its_event_in_the_first_turn_and_the_crowd_gets_all_in_later_turns() {
        List<Client> crowd = crowd(300, prefix("big/"));
        Client other = watch("other", key("small"));

        write(i -> Change.put("big/" + i, "v"));
        bench.batchQueue.put(bench.history.put("small", "v"));
        bench.turn();

        assertThat(eventsOf(other)).isOne();
        assertThat(bench.eventsSent).isLessThan(300 * KEYS / 5);
        bench.settle();
        assertThat(crowd).allSatisfy(client -> assertThat(eventsOf(client)).isEqualTo(KEYS));
    }

    @Test
    void a_tenant_that_reads_the_history_does_not_wait_until_a_crowd_has_caught_up() {
        bench.put("small", "v");
        for (int round = 0; round < 4; round++) {
            write(i -> Change.put("big/" + i, "v"));
        }
        bench.settle();
        crowd(100, since(1, prefix("big/")));
        Client other = watch("other", since(1, key("small")));

        while (other.sink.responses().isEmpty()) {
            step();
        }

        assertThat(bench.eventsSent).isLessThan(100 * 4 * KEYS / 5);
    }

    @Test
    void watchers_that_do_not_read_need_no_memory_for_their_events() {
        write(i -> Change.put("big/" + i, "v"));
        bench.settle();
        List<Client> crowd = crowd(5_000, prefix("big/"));
        crowd.forEach(client -> client.sink.fillUp());
        write(i -> Change.delete("big/" + i));
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();

        bench.settle();

        assertThat(threads.getCurrentThreadAllocatedBytes() - before)
                .as("less than a byte for each pair of a watcher and an event")
                .isLessThan(5_000L * KEYS);
        crowd.get(7).makeRoom(1);
        assertThat(eventsOf(crowd.get(7))).isEqualTo(KEYS);
    }

    @Test
    void a_live_watcher_of_previous_pairs_does_not_wait_for_the_history_of_another_tenant() {
        bench.history.put("small", "old");
        forgetRecentEvents();
        Client other = watch("other", key("small", WatchFlag.PREVIOUS));
        crowd(1, since(1, prefix("big/")));
        bench.turn();
        assertThat(bench.atWorker.poll()).as("a read that never ends").isNotNull();

        bench.put("small", "new");

        assertThat(eventsOf(other)).isOne();
    }

    @Test
    void a_crowd_reads_its_previous_pairs_once_despite_full_connections_and_the_reads_of_others() {
        write(i -> Change.put("big/" + i, "v"));
        write(i -> Change.put("small/" + i, "v"));
        forgetRecentEvents();
        List<Client> crowd = crowd(30, prefix("big/", WatchFlag.PREVIOUS));
        crowd.forEach(client -> client.sink.fillUp());
        watch("other", prefix("small/", WatchFlag.PREVIOUS));
        write(i -> Change.delete("big/" + i));

        for (int i = 0; i < crowd.size(); i++) {
            crowd.get(i).makeRoom(1);
            bench.put("small/" + i, "new");
        }

        assertThat(crowd).allSatisfy(client -> assertThat(eventsOf(client)).isEqualTo(KEYS));
        assertThat(bench.history.lookups).isLessThan(2 * KEYS);
    }

    @Test
    void the_reads_for_watchers_that_have_stopped_reading_are_freed() {
        write(i -> Change.put("big/" + i, "v"));
        forgetRecentEvents();
        watch("crowd", since(1, prefix("big/"))).sink.fillUp();
        watch("crowd", since(1, prefix("big/")));
        bench.settle();
        assertThat(bench.engine.nextDeadline().orElseThrow())
                .isLessThan(Duration.ofSeconds(10).toNanos());

        bench.pass(Duration.ofSeconds(10));

        assertThat(bench.engine.nextDeadline().orElseThrow())
                .isGreaterThan(bench.now + Duration.ofMinutes(1).toNanos());
    }

    @Test
    void a_watcher_of_previous_pairs_catches_up_in_large_steps() {
        for (int i = 0; i < KEYS; i++) {
            bench.history.txn(Change.put("k/1", "v"), Change.put("k/2", "v"), Change.put("k/3", "v"));
        }
        forgetRecentEvents();

        Client client = watch("other", since(1, prefix("k/", WatchFlag.PREVIOUS)));
        bench.settle();

        assertThat(client.sink.responses().size()).isLessThan(30);
        assertThat(eventsOf(client)).isEqualTo(3 * KEYS);
    }

    @Test
    void watchers_in_more_places_of_the_history_than_the_hub_keeps_all_catch_up() {
        for (int round = 0; round < 20; round++) {
            write(i -> Change.put("k/" + i, "v"));
        }
        forgetRecentEvents();
        List<Client> clients = IntStream.range(3, 20)
                .mapToObj(revision -> watch("crowd", since(revision, prefix("k/", WatchFlag.PREVIOUS))))
                .toList();

        for (int i = 0; i < 200; i++) {
            step();
        }

        assertThat(clients).allSatisfy(client -> assertThat(eventsOf(client)).isPositive());
    }

    @Test
    void a_progress_request_is_answered_although_each_change_needs_a_read() {
        write(i -> Change.put("k/" + i, "v"));
        forgetRecentEvents();
        Client client = watch("other", prefix("k/", WatchFlag.PREVIOUS));

        for (int i = 0; i < 10; i++) {
            bench.batchQueue.put(bench.history.put("k/" + i, "new"));
            if (i == 1) {
                bench.engine.requestProgress(client.stream);
            }
            step();
        }

        assertThat(client.sink.responses()).anyMatch(response -> response.getWatchId() == WatchMessage.NO_WATCH);
    }

    @Test
    void a_progress_request_is_answered_although_the_history_was_ahead_of_the_hub() {
        bench.history.put("a", "1");
        forgetRecentEvents();
        Client client = watch("other", since(1, key("a")));
        bench.engine.requestProgress(client.stream);
        bench.turn();

        ChangeBatch late = bench.history.put("b", "1");
        step();
        bench.commit(late);

        assertThat(client.sink.responses()).anyMatch(response -> response.getWatchId() == WatchMessage.NO_WATCH);
    }
}
