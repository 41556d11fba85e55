package dev.pharos.server.observation.usage;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.pharos.server.observation.usage.TrafficMeter.Window;
import dev.pharos.server.observation.usage.UsageTable.Dimension;
import dev.pharos.server.observation.usage.UsageTable.Measure;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class TrafficMeterTest {
    private final TrafficMeter meter = new TrafficMeter(0, () -> {});

    private void count(String key, Measure measure, long amount) {
        meter.count(table -> table.addToKey(ByteString.copyFromUtf8(key), Usage.of(measure, amount)));
    }

    @Test
    void a_key_counts_for_its_folder_and_its_next_part() {
        for (String key : new String[] {"a/b/c", "a/b", "/registry/pods/x", "flat", "only/"}) {
            count(key, Measure.CALLS, 1);
        }

        UsageTable sum = meter.sum(Window.MINUTE);
        assertThat(sum.rows(Dimension.TOP_PREFIX)).containsOnlyKeys("a/", "/registry/", "", "only/");
        assertThat(sum.rows(Dimension.PART)).containsOnlyKeys("a/b/", "a/b", "/registry/pods/", "flat");
    }

    @Test
    void calls_leave_the_minute_and_then_the_hour() {
        count("a/b", Measure.CALLS, 1);

        meter.advance(Duration.ofSeconds(60).toNanos());
        assertThat(meter.sum(Window.MINUTE).rows(Dimension.TOP_PREFIX)).containsOnlyKeys("a/");
        meter.advance(Duration.ofSeconds(65).toNanos());
        assertThat(meter.sum(Window.MINUTE).rows(Dimension.TOP_PREFIX)).isEmpty();
        assertThat(meter.sum(Window.HOUR).rows(Dimension.TOP_PREFIX)).containsOnlyKeys("a/");
        meter.advance(Duration.ofMinutes(65).toNanos());
        assertThat(meter.sum(Window.HOUR).rows(Dimension.TOP_PREFIX)).isEmpty();
    }

    @Test
    void the_leader_of_each_measure_outlasts_a_flood_of_names() {
        count("rare/and/large", Measure.BYTES_WRITTEN, 1_000_000);
        for (int i = 0; i < 100_000; i++) {
            count(i % 50 == 0 ? "hot/key" : i + "/x", Measure.CALLS, 1);
            meter.advance(Duration.ofMillis(i / 2).toNanos());
        }

        var folders = meter.sum(Window.MINUTE).rows(Dimension.TOP_PREFIX);
        assertThat(folders).hasSizeLessThan(2000);
        assertThat(folders.get("hot/").get(Measure.CALLS)).isEqualTo(2000);
        assertThat(folders.get("rare/").get(Measure.BYTES_WRITTEN)).isEqualTo(1_000_000);
    }
}
