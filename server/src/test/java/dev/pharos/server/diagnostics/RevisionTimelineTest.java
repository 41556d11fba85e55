package dev.pharos.server.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.wire.proto.pharospb.RevisionTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RevisionTimelineTest {
    private static final long START = 1_800_000_000_000L;

    @TempDir
    private Path folder;

    private RevisionTimeline open(long revision) {
        RevisionTimeline timeline = new RevisionTimeline(folder.resolve("timeline"), 64);
        timeline.load(revision);
        return timeline;
    }

    private static long second(long number) {
        return START + 1000 * number;
    }

    /** Revision 10 is there from the start, and second N has revision 10 * N. */
    private RevisionTimeline runFor(int seconds) {
        RevisionTimeline timeline = open(10);
        LongStream.rangeClosed(1, seconds).forEach(number -> timeline.sample(10 * number, second(number)));
        return timeline;
    }

    @Test
    void times_and_revisions_lead_to_each_other() {
        RevisionTimeline timeline = runFor(5);

        assertThat(timeline.timeOf(21, second(5))).hasValue(second(3));
        assertThat(timeline.timeOf(30, second(5))).hasValue(second(3));
        assertThat(timeline.revisionAt(second(3))).hasValue(30);
        assertThat(timeline.revisionAt(second(3) - 1)).hasValue(20);
        assertThat(timeline.revisionAt(second(0))).isEmpty();
        assertThat(timeline.timeOf(10, second(5))).isEmpty();
    }

    @Test
    void what_happened_while_the_member_was_stopped_has_no_time() {
        runFor(5);
        RevisionTimeline timeline = open(90);
        timeline.sample(90, second(600));

        assertThat(timeline.timeOf(50, second(600))).hasValue(second(5));
        assertThat(timeline.timeOf(51, second(600))).isEmpty();
        assertThat(timeline.revisionAt(second(300))).hasValue(50);
        assertThat(timeline.isRevisionKnownAt(second(300), second(600))).isFalse();
        assertThat(timeline.isRevisionKnownAt(second(4) + 500, second(600))).isTrue();
        assertThat(timeline.between(10, timeline.revisionAt(second(600)).orElseThrow(), second(600)))
                .filteredOn(time -> time.getAwaySinceMillis() != 0)
                .hasSize(1);
    }

    @Test
    void a_backup_gets_no_time_before_its_revision() {
        RevisionTimeline timeline = runFor(3);

        assertThat(timeline.between(10, 25, second(9)))
                .map(RevisionTime::getMillis)
                .containsExactly(second(2), second(3));
        assertThat(timeline.between(25, 31, second(9)))
                .map(RevisionTime::getMillis)
                .containsExactly(second(3), second(9));
    }

    @Test
    void a_torn_file_and_revisions_that_the_store_lacks_are_cut_off() throws IOException {
        runFor(5);
        Files.write(folder.resolve("timeline"), new byte[30], StandardOpenOption.APPEND);
        assertThat(open(50).revisionAt(second(9))).hasValue(50);

        open(35).sample(41, second(7));
        assertThat(open(41).revisionAt(second(6))).hasValue(30);
        assertThat(open(41).revisionAt(second(7))).hasValue(41);
    }

    @Test
    void a_long_run_keeps_the_file_small_and_recent_times_exact() throws IOException {
        runFor(1000);
        RevisionTimeline timeline = open(10_000);

        assertThat(Files.size(folder.resolve("timeline"))).isLessThanOrEqualTo(64 * 24);
        assertThat(timeline.timeOf(9_970, second(1000))).hasValue(second(997));
        assertThat(timeline.revisionAt(second(900)).orElseThrow()).isBetween(8_700L, 9_000L);
        assertThat(timeline.revisionAt(second(500)).orElseThrow()).isBetween(3_700L, 5_000L);
    }

    @Test
    void a_clock_that_goes_back_keeps_the_order() {
        RevisionTimeline timeline = runFor(5);
        timeline.sample(60, second(2));

        assertThat(timeline.revisionAt(second(4))).hasValue(40);
        assertThat(open(60).revisionAt(second(5))).hasValue(60);
    }

    @Test
    void a_clock_that_was_far_ahead_leaves_no_times_in_the_future() {
        RevisionTimeline timeline = open(0);
        timeline.sample(10, second(1));
        timeline.sample(20, second(1_000_000));
        timeline.sample(30, second(3));

        assertThat(open(30).revisionAt(second(3))).hasValue(30);
        assertThat(timeline.revisionAt(second(2))).hasValue(10);
    }
}
