package dev.pharos.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CommandLineReaderTest {
    @Test
    void flags_have_one_or_two_dashes_and_values_after_a_space_or_an_equals_sign() {
        ServerOptions options = TestConfigReader.options(
                "-name", "a", "--data-dir=/d", "--wal-dir", "/w", "-election-timeout=2000", "--pre-vote=false");
        assertThat(options.member().name()).isEqualTo("a");
        assertThat(options.member().dataDir()).hasToString("/d");
        assertThat(options.member().walDir()).contains(Path.of("/w"));
        assertThat(options.raft().electionTicks()).isEqualTo(20);
        assertThat(options.raft().preVote()).isFalse();
    }

    @Test
    void the_last_value_of_a_flag_wins() {
        assertThat(TestConfigReader.options("--name=a", "--name", "b").member().name())
                .isEqualTo("b");
    }

    @Test
    void a_value_may_be_empty_or_look_like_a_flag() {
        ServerOptions options = TestConfigReader.options("--initial-cluster-token=", "--name", "--x");
        assertThat(options.bootstrap().token()).isEmpty();
        assertThat(options.member().name()).isEqualTo("--x");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--nope|flag provided but not defined: -nope",
                "--nope=1|flag provided but not defined: -nope",
                "--name|flag needs an argument: -name",
                "---name|bad flag syntax: ---name",
                "--=x|bad flag syntax: --=x",
                "--pre-vote=maybe|invalid boolean value \"maybe\" for -pre-vote: parse error",
                "--snapshot-count=x|invalid value \"x\" for flag -snapshot-count: parse error",
                "--snapshot-count=-1|invalid value \"-1\" for flag -snapshot-count: parse error",
                "--max-concurrent-streams=4294967296|invalid value \"4294967296\" for flag -max-concurrent-streams:"
                        + " value out of range",
                "--grpc-keepalive-timeout=5|invalid value \"5\" for flag -grpc-keepalive-timeout: parse error",
                "--initial-cluster-state=old|invalid value \"old\" for flag -initial-cluster-state: invalid value",
                "--listen-peer-urls=foo|invalid value \"foo\" for flag -listen-peer-urls: URL scheme must be http,"
                        + " https, unix, or unixs: foo",
                "--listen-client-urls=127.0.0.1:1|invalid value \"127.0.0.1:1\" for flag -listen-client-urls: parse"
                        + " \"127.0.0.1:1\": first path segment in URL cannot contain colon",
                "--listen-client-urls=http://127.0.0.1|invalid value \"http://127.0.0.1\" for flag"
                        + " -listen-client-urls: URL address does not have the form \"host:port\": http://127.0.0.1",
                "--listen-client-urls=http://127.0.0.1:a|invalid value \"http://127.0.0.1:a\" for flag"
                        + " -listen-client-urls: parse \"http://127.0.0.1:a\": invalid port \":a\" after host",
                "--listen-client-urls=http://127.0.0.1:1/|invalid value \"http://127.0.0.1:1/\" for flag"
                        + " -listen-client-urls: URL must not contain a path: http://127.0.0.1:1/",
                "--cors=a.b|invalid value \"a.b\" for flag -cors: URL scheme must be http, https, unix, or unixs: a.b",
                "--feature-gates=Nope=true|invalid value \"Nope=true\" for flag -feature-gates: unrecognized feature"
                        + " gate: Nope",
            })
    void an_invalid_flag_prints_the_usage_and_exits_with_2(String argument, String text) {
        ConfigResult.Failure failure = TestConfigReader.rejected(argument);
        assertThat(failure.exitCode()).isEqualTo(2);
        assertThat(failure.stderr()).startsWith(text + "\nUsage:\n");
        assertThat(failure.notices()).isEmpty();
    }

    @Test
    void a_url_without_a_scheme_gets_a_hint() {
        assertThat(TestConfigReader.rejected("--listen-client-urls", "127.0.0.1:2379")
                        .stderr())
                .endsWith("--listen-client-urls http://127.0.0.1:2379\n");
    }

    @Test
    void an_argument_that_is_not_a_flag_is_an_error() {
        assertThat(TestConfigReader.error(TestConfigReader.rejected("--pre-vote", "false")))
                .isEqualTo("\"false\" is not a valid flag");
        assertThat(TestConfigReader.error(TestConfigReader.rejected("--", "--name=a")))
                .isEqualTo("\"--name=a\" is not a valid flag");
    }

    @Test
    void the_version_flag_has_one_or_two_dashes() {
        assertThat(TestConfigReader.read(Map.of(), "-version")).isEqualTo(new ConfigResult.ShowVersion());
        assertThat(TestConfigReader.read(Map.of("ETCD_NAME", "a"), "--name=b", "--version"))
                .isEqualTo(new ConfigResult.ShowVersion());
    }

    @Test
    void the_subcommands_of_etcd_are_rejected() {
        ConfigResult.Failure failure = TestConfigReader.rejected("gateway", "start");
        assertThat(failure.exitCode()).isEqualTo(1);
        assertThat(TestConfigReader.messages(failure.notices()))
                .containsExactly("not a server command; run `pharos gateway` instead");
    }

    @Test
    void architectures_have_their_go_names() {
        assertThat(ConfigReader.platform("x86_64")).isEqualTo("amd64");
        assertThat(ConfigReader.platform("aarch64")).isEqualTo("arm64");
    }

    @Test
    void the_arguments_are_logged() {
        EarlyLogEntry logEntry = TestConfigReader.accepted(Map.of(), "--name=a", "--data-dir=d")
                .notices()
                .get(0);
        assertThat(logEntry.message()).isEqualTo("Running: ");
        assertThat(logEntry.fields().get(0).value()).isEqualTo(List.of("--name=a", "--data-dir=d"));
    }
}
