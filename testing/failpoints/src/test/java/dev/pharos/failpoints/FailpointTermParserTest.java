package dev.pharos.failpoints;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.kvstore.failpoint.Failpoint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class FailpointTermParserTest {
    private static final Failpoint PLACE = Failpoint.RAFT_BEFORE_SAVE;

    @ParameterizedTest
    @ValueSource(strings = {"panic", "panic()", "panic(\"x\")", "off", "5*off->50%panic", "12.5%3*return(\"a;b\")"})
    void the_original_term_is_kept(String term) {
        assertThat(FailpointActionChain.parse(" " + term + "\n").text()).isEqualTo(term);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "", "explode", "panic->", "->panic", "panic panic", "sleep", "sleep()", "sleep(\"soon\")", "sleep(-5)",
                "sleep(\"5\"", "5panic", "-1*panic", "x%panic", "return(x)", "panicked", "panic;off", "off(", "5*"
            })
    void malformed_terms_are_rejected(String term) {
        assertThatThrownBy(() -> FailpointActionChain.parse(term))
                .isInstanceOf(InvalidFailpointTermException.class)
                .hasMessageContaining("'" + term + "'");
    }

    @ParameterizedTest
    @CsvSource({
        "return, ''",
        "return(), ''",
        "return(\"\"), ''",
        "return(\"no space left\"), no space left",
        "return(5), 5",
        "return(-5), -5",
        "return(true), true"
    })
    void return_gives_its_value_as_text(String term, String text) {
        assertThat(FailpointActionChain.parse(term).execute(PLACE)).contains(text);
    }

    @ParameterizedTest
    @CsvSource({
        "100, PT0.1S",
        "0, PT0S",
        "100ms, PT0.1S",
        "1h2m3.5s, PT1H2M3.5S",
        ".5s, PT0.5S",
        "1.s, PT1S",
        "7us, PT0.000007S",
        "7µs, PT0.000007S",
        "999999999999999h, PT87600H"
    })
    void a_sleep_takes_milliseconds_or_a_go_duration(String text, Duration pause) {
        assertThat(SleepDuration.parse(text)).contains(pause);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "s", "1", "1x", "5 s", "-1s", "1s2", ".s"})
    void malformed_durations_are_rejected(String text) {
        assertThat(SleepDuration.parse(text))
                .isEqualTo(text.equals("1") ? Optional.of(Duration.ofMillis(1)) : Optional.empty());
    }

    @Test
    void a_count_limits_the_hits_of_an_action() {
        assertThat(resultsOfHits("2*return(\"a\")->1*off->return(\"b\")", 5)).containsExactly("a", "a", "-", "b", "b");
    }

    @Test
    void nothing_happens_after_the_last_action_is_used_up() {
        assertThat(resultsOfHits("1*return(\"a\")", 3)).containsExactly("a", "-", "-");
    }

    @Test
    void a_percentage_selects_random_hits() {
        assertThat(resultsOfHits("25%return(\"a\")->return(\"b\")", 5, 0, 0.2499, 0.25, 0.5, 0.9999))
                .containsExactly("a", "a", "b", "b", "b");
    }

    @Test
    void a_hundred_percent_select_all_hits_and_zero_percent_none() {
        assertThat(resultsOfHits("0%return(\"a\")->100%return(\"b\")", 2, 0, 0.999999, 0, 0.999999))
                .containsExactly("b", "b");
    }

    @Test
    void a_count_after_a_percentage_only_counts_selected_hits() {
        assertThat(resultsOfHits("50%1*return(\"a\")", 3, 0.7, 0.1, 0.1)).containsExactly("-", "a", "-");
    }

    private static List<String> resultsOfHits(String term, int hits, double... throwsOfDice) {
        Iterator<Double> dice = DoubleStream.of(throwsOfDice).iterator();
        FailpointActionChain plan = new FailpointTermParser(term, dice::next).parse();
        List<String> texts = new ArrayList<>();
        for (int i = 0; i < hits; i++) {
            texts.add(plan.execute(PLACE).orElse("-"));
        }
        return texts;
    }
}
