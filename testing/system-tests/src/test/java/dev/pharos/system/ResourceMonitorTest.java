package dev.pharos.system;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.system.ResourceMonitor.Measure;
import java.util.List;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("nightly")
@Tag("system")
class ResourceMonitorTest {
    @Test
    void a_leak_is_a_trend_but_warming_up_a_step_and_spikes_are_not() {
        assertThat(Measure.HEAP.isRising(series(minute -> 20 + minute * 0.1))).isTrue();
        assertThat(Measure.HEAP.isRising(series(minute -> 20 + Math.min(minute, 20))))
                .isFalse();
        assertThat(Measure.HEAP.isRising(series(minute -> minute < 70 ? 20 : 30)))
                .isFalse();
        assertThat(Measure.HEAP.isRising(series(minute -> minute % 10 == 0 ? minute * 10 : 20)))
                .isFalse();
    }

    @Test
    void a_sawtooth_is_a_trend_only_if_it_climbs() {
        for (int period = 5; period <= 20; period++) {
            int minutes = period;
            IntToDoubleFunction sawtooth = minute -> 20 + 60.0 * (minute % minutes) / minutes;
            assertThat(Measure.HEAP.isRising(series(sawtooth))).isFalse();
            assertThat(Measure.HEAP.isRising(series(minute -> sawtooth.applyAsDouble(minute) + 0.2 * minute)))
                    .isTrue();
        }
    }

    private static List<Double> series(IntToDoubleFunction value) {
        return IntStream.range(0, 90).mapToDouble(value).boxed().toList();
    }
}
