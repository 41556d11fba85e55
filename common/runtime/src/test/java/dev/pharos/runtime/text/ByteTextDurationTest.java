package dev.pharos.runtime.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class ByteTextDurationTest {
    @Test
    void the_unit_depends_on_the_duration() {
        assertThat(ByteTextDuration.format(Duration.ZERO)).isEqualTo("0s");
        assertThat(ByteTextDuration.format(Duration.ofNanos(7))).isEqualTo("7ns");
        assertThat(ByteTextDuration.format(Duration.ofNanos(1_500))).isEqualTo(ByteText.ofUnicode("1.5\u00b5s"));
        assertThat(ByteTextDuration.format(Duration.ofNanos(1_234_567))).isEqualTo("1.234567ms");
        assertThat(ByteTextDuration.format(Duration.ofMillis(2_500))).isEqualTo("2.5s");
        assertThat(ByteTextDuration.format(Duration.ofSeconds(60))).isEqualTo("1m0s");
        assertThat(ByteTextDuration.format(Duration.ofMillis(3_603_010))).isEqualTo("1h0m3.01s");
        assertThat(ByteTextDuration.format(Duration.ofSeconds(-1))).isEqualTo("-1s");
    }

    @Test
    void a_duration_may_have_several_units() {
        assertThat(ByteTextDuration.parse("0")).isEqualTo(Duration.ZERO);
        assertThat(ByteTextDuration.parse("1h2m3.5s")).isEqualTo(Duration.ofMillis(3_723_500));
        assertThat(ByteTextDuration.parse("-1.5ms")).isEqualTo(Duration.ofNanos(-1_500_000));
        assertThat(ByteTextDuration.parse(ByteText.ofUnicode("1\u00b5s1us1ns"))).isEqualTo(Duration.ofNanos(2_001));
        assertThat(ByteTextDuration.parse(".5s")).isEqualTo(Duration.ofMillis(500));
        assertThat(ByteTextDuration.parse("1.s")).isEqualTo(Duration.ofSeconds(1));
    }

    @Test
    void invalid_durations_are_rejected_with_gos_messages() {
        assertThatThrownBy(() -> ByteTextDuration.parse("")).hasMessage("time: invalid duration \"\"");
        assertThatThrownBy(() -> ByteTextDuration.parse("x")).hasMessage("time: invalid duration \"x\"");
        assertThatThrownBy(() -> ByteTextDuration.parse("5")).hasMessage("time: missing unit in duration \"5\"");
        assertThatThrownBy(() -> ByteTextDuration.parse("5x"))
                .hasMessage("time: unknown unit \"x\" in duration \"5x\"");
        assertThatThrownBy(() -> ByteTextDuration.parse("9999999h")).hasMessage("time: invalid duration \"9999999h\"");
    }
}
