package dev.pharos.cli.frame;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.cli.frame.ArgumentParser.UsageException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ArgumentParserTest {
    private static final List<Flag> FLAGS = List.of(
            Flag.string("name", "none", "").withShorthand('n'),
            Flag.integer("limit", "0", ""),
            Flag.bool("prefix", "").withShorthand('p'),
            Flag.duration("wait", "5s", ""),
            new Flag("list", Flag.NO_SHORTHAND, Flag.ValueType.STRINGS, "a", ""));

    private static ParsedArguments read(String... words) {
        return ArgumentParser.parse(FLAGS, List.of(words));
    }

    private static void rejected(String text, String... words) {
        assertThatThrownBy(() -> read(words)).isInstanceOf(UsageException.class).hasMessage(text);
    }

    @Test
    void a_missing_flag_has_its_default_value() {
        ParsedArguments arguments = read();
        assertThat(arguments.string("name")).isEqualTo("none");
        assertThat(arguments.isSet("name")).isFalse();
        assertThat(arguments.integer("limit")).isZero();
        assertThat(arguments.isTrue("prefix")).isFalse();
        assertThat(arguments.duration("wait")).isEqualTo(Duration.ofSeconds(5));
        assertThat(arguments.positional()).isEmpty();
        assertThat(arguments.countAfterDashes()).isEqualTo(-1);
    }

    @Test
    void flags_and_positional_arguments_may_be_mixed() {
        ParsedArguments arguments = read("a", "--name", "x", "b", "--limit=7", "-p", "c");
        assertThat(arguments.positional()).containsExactly("a", "b", "c");
        assertThat(arguments.string("name")).isEqualTo("x");
        assertThat(arguments.integer("limit")).isEqualTo(7);
        assertThat(arguments.isTrue("prefix")).isTrue();
    }

    @Test
    void a_switch_takes_a_value_only_after_an_equals_sign() {
        assertThat(read("--prefix", "false").isTrue("prefix")).isTrue();
        assertThat(read("--prefix", "false").positional()).containsExactly("false");
        assertThat(read("--prefix=false").isTrue("prefix")).isFalse();
        assertThat(read("--prefix=false").isSet("prefix")).isTrue();
    }

    @Test
    void shorthands_accept_values_in_every_notation() {
        assertThat(read("-n", "x").string("name")).isEqualTo("x");
        assertThat(read("-nx").string("name")).isEqualTo("x");
        assertThat(read("-n=x").string("name")).isEqualTo("x");
        assertThat(read("-pnx").string("name")).isEqualTo("x");
    }

    @Test
    void a_value_may_look_like_a_flag_or_be_empty() {
        assertThat(read("--name", "--prefix").string("name")).isEqualTo("--prefix");
        assertThat(read("--limit", "-1").integer("limit")).isEqualTo(-1);
        assertThat(read("--name", "").string("name")).isEmpty();
        assertThat(read("--name=").string("name")).isEmpty();
        assertThat(read("--name=").isSet("name")).isTrue();
        assertThat(read("--name=\"x\"").string("name")).isEqualTo("\"x\"");
    }

    @Test
    void the_last_value_of_a_repeated_flag_counts() {
        assertThat(read("--name=x", "--name=y").string("name")).isEqualTo("y");
    }

    @Test
    void dashes_end_the_flags() {
        ParsedArguments arguments = read("a", "--", "--prefix", "-1");
        assertThat(arguments.positional()).containsExactly("a", "--prefix", "-1");
        assertThat(arguments.countAfterDashes()).isEqualTo(2);
        assertThat(arguments.isTrue("prefix")).isFalse();
    }

    @Test
    void unusual_arguments_are_positional() {
        assertThat(read("", "-", "@file", " ").positional()).containsExactly("", "-", "@file", " ");
    }

    @Test
    void invalid_arguments_are_rejected_with_the_messages_of_etcdctl() {
        rejected("unknown flag: --none", "--none=3");
        rejected("unknown shorthand flag: 'x' in -xy", "-xy");
        rejected("unknown shorthand flag: '1' in -1", "a", "-1");
        rejected("flag needs an argument: --name", "--name");
        rejected("flag needs an argument: 'n' in -n", "-n");
        rejected(
                "invalid argument \"x\" for \"--limit\" flag: strconv.ParseInt: parsing \"x\": invalid syntax",
                "--limit=x");
        rejected(
                "invalid argument \"x\" for \"-p, --prefix\" flag: strconv.ParseBool: parsing \"x\": invalid syntax",
                "--prefix=x");
        rejected("invalid argument \"5\" for \"--wait\" flag: time: missing unit in duration \"5\"", "--wait", "5");
    }

    @Test
    void a_list_is_split_at_commas() {
        assertThat(read("--list=a,b").strings("list")).containsExactly("a", "b");
        assertThat(read("--list=").strings("list")).isEmpty();
    }
}
