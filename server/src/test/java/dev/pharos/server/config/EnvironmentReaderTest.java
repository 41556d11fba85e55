package dev.pharos.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class EnvironmentReaderTest {
    @Test
    void a_variable_sets_an_option_unless_it_is_empty() {
        ConfigResult.Options result =
                TestConfigReader.accepted(Map.of("ETCD_NAME", "a", "ETCD_DATA_DIR", "", "ETCD_PRE_VOTE", "0"));
        assertThat(result.options().member().name()).isEqualTo("a");
        assertThat(result.options().member().dataDir()).hasToString("a.etcd");
        assertThat(result.options().raft().preVote()).isFalse();
        assertThat(TestConfigReader.messages(result.notices())).contains("recognized and used environment variable");
    }

    @Test
    void a_variable_that_conflicts_with_its_flag_is_fatal() {
        for (String variable : new String[] {"ETCD_NAME", "PHAROS_NAME"}) {
            ConfigResult result = TestConfigReader.read(Map.of(variable, "a"), "--name=b");
            assertThat(result).isInstanceOf(ConfigResult.Failure.class);
            ConfigResult.Failure failure = (ConfigResult.Failure) result;
            assertThat(failure.exitCode()).isEqualTo(1);
            EarlyLogEntry last = failure.notices().get(failure.notices().size() - 1);
            assertThat(last.level().label()).isEqualTo("fatal");
            assertThat(last.message())
                    .isEqualTo("conflicting environment variable is shadowed by corresponding command-line flag"
                            + " (either unset environment variable or disable flag))");
            assertThat(last.fields().get(0).value()).isEqualTo(variable);
        }
    }

    @Test
    void the_pharos_prefix_wins_with_a_warning() {
        ConfigResult.Options result = TestConfigReader.accepted(Map.of("ETCD_NAME", "theirs", "PHAROS_NAME", "ours"));
        assertThat(result.options().member().name()).isEqualTo("ours");
        assertThat(TestConfigReader.messages(result.notices()))
                .contains("environment variable is overridden by its PHAROS_ equivalent");
    }

    @Test
    void an_invalid_value_is_reported_with_its_variable() {
        ConfigResult result = TestConfigReader.read(Map.of("ETCD_PRE_VOTE", "yes"));
        assertThat(TestConfigReader.error((ConfigResult.Failure) result))
                .isEqualTo("invalid value \"yes\" for ETCD_PRE_VOTE: parse error");
    }

    @Test
    void the_failpoints_variable_causes_no_warning() {
        ConfigResult.Options result = TestConfigReader.accepted(Map.of("PHAROS_FAILPOINTS", "beforeCommit=off"));
        assertThat(TestConfigReader.messages(result.notices())).doesNotContain("unrecognized environment variable");
    }

    @Test
    void an_unknown_variable_causes_a_warning() {
        ConfigResult.Options result = TestConfigReader.accepted(
                Map.of("ETCD_FOO", "1", "PHAROS_HEAP", "1g", "PATH", "/bin", "ETCD_VERSION", "v3"));
        assertThat(result.notices())
                .filteredOn(logEntry -> logEntry.message().equals("unrecognized environment variable"))
                .singleElement()
                .extracting(logEntry -> logEntry.fields().get(0).value())
                .isEqualTo("ETCD_FOO");
        assertThat(TestConfigReader.messages(result.notices())).contains("cannot set special environment variable");
    }

    @Test
    void a_deprecated_flag_has_a_variable() {
        assertThat(TestConfigReader.accepted(Map.of("ETCD_EXPERIMENTAL_CORRUPT_CHECK_TIME", "9m"))
                        .options()
                        .storage()
                        .corruptCheckInterval())
                .hasMinutes(9);
    }
}
