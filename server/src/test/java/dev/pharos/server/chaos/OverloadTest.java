package dev.pharos.server.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Sends more than a small server can process. It must slow down or reject requests, and keep running. */
@Timeout(300)
@Tag("long")
class OverloadTest {
    private static final int MIB = 1 << 20;
    private static final int PUTS = 250;
    private static final int WATCHED_BYTES = MIB / 4;
    /** In total, more than the heap and the direct memory could buffer for a watcher. */
    private static final int WATCHED_PUTS = 2_000;

    private static final long MAX_GROWTH = (long) WATCHED_PUTS * WATCHED_BYTES / 2;
    /** Success, and etcd's error for an overloaded server. */
    private static final Set<String> FAIR_ANSWERS = Set.of("OK", "UNKNOWN etcdserver: too many requests");

    @TempDir
    private Path folder;

    @Test
    void large_writes_are_slowed_down_or_rejected() throws InterruptedException {
        ServerSettings setting = ServerSettings.in(folder);
        try (TestServerProcess server = TestServerProcess.start(setting)) {
            LargeValueLoad load = new LargeValueLoad(setting.ports().client(), MIB).run(PUTS, 8, 64);
            assertThat(load.answers().keySet()).as(server::describe).isSubsetOf(FAIR_ANSWERS);
            assertThat(load.answers().get("OK")).as(load.answers().toString()).isGreaterThan(PUTS / 4);
            assertThat(server.isAlive()).as(server::describe).isTrue();
            LargeValueLoad later = new LargeValueLoad(setting.ports().client(), 1).run(10, 1, 1);
            assertThat(later.answers()).containsOnlyKeys("OK");
            assertThat(later.highestRevision()).isEqualTo(load.highestRevision() + 10);
        }
    }

    @Test
    void a_client_that_does_not_read_its_watch_costs_nothing_and_misses_nothing() throws InterruptedException {
        ServerSettings setting = ServerSettings.in(folder).fixedMemory();
        try (TestServerProcess server = TestServerProcess.start(setting);
                PlainGrpcConnection slow =
                        new PlainGrpcConnection(setting.ports().client());
                PlainGrpcConnection quick =
                        new PlainGrpcConnection(setting.ports().client())) {
            long warm = new LargeValueLoad(setting.ports().client(), WATCHED_BYTES)
                    .run(400, 2, 8)
                    .highestRevision();
            long before = server.residentBytes();
            StuckWatcher stuck = new StuckWatcher(slow, WatchRecordings.everythingFrom(warm + 1));
            StuckWatcher reading = new StuckWatcher(quick, WatchRecordings.everythingFrom(warm + 1));
            reading.read();
            LargeValueLoad load = new LargeValueLoad(setting.ports().client(), WATCHED_BYTES).run(WATCHED_PUTS, 2, 8);
            long last = warm + load.answers().get("OK");
            List<Long> expected = LongStream.rangeClosed(warm + 1, last).boxed().toList();
            assertThat(reading.await(last)).isEqualTo(expected);
            long grown = server.residentBytes() - before;
            assertThat(grown).as("RSS was " + before).isLessThan(MAX_GROWTH);
            stuck.read();
            assertThat(stuck.await(last)).isEqualTo(expected);
            stuck.close();
            reading.close();
        }
    }
}
