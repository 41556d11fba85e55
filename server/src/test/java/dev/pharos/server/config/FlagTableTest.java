package dev.pharos.server.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.server.config.FeatureGates.FeatureGate;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares the flags with those of etcd, which are listed in two resource files. */
class FlagTableTest {
    private static final FlagTable TABLE = new FlagTable();

    static Stream<List<String>> flags() {
        return rows("flags.tsv");
    }

    static Stream<List<String>> deprecatedFlags() {
        return rows("deprecated-flags.tsv");
    }

    private static Stream<List<String>> rows(String resource) {
        try (InputStream in = FlagTableTest.class.getResourceAsStream(resource)) {
            return new String(in.readAllBytes(), UTF_8)
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .map(line -> List.of(line.split("\t", -1)));
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    @ParameterizedTest
    @MethodSource("flags")
    void every_flag_of_etcd_exists_with_the_same_default(List<String> row) {
        Flag flag = TABLE.current().get(row.get(0));
        assertThat(flag).as(row.get(0)).isNotNull();
        assertThat(flag.defaultValue()).isEqualTo(row.get(1));
        flag.flagType().check(flag.defaultValue());
    }

    @ParameterizedTest
    @MethodSource("flags")
    void every_flag_accepts_its_default_as_argument_and_variable(List<String> row) {
        String name = row.get(0);
        String value = row.get(1);
        if (List.of("version", "config-file").contains(name)) {
            return;
        }
        String otherFlag =
                name.equals("listen-client-urls") ? "--advertise-client-urls=http://localhost:2379" : "--name=n";
        for (String dashes : List.of("-", "--")) {
            TestConfigReader.accepted(Map.of(), otherFlag, dashes + name + "=" + value);
        }
        boolean isBoolean = TABLE.current().get(name).flagType().isBoolean();
        if (name.equals("enable-log-rotation")) {
            otherFlag = "--log-outputs=/tmp/unused.log";
        }
        if (isBoolean) {
            TestConfigReader.accepted(Map.of(), otherFlag, "--" + name);
        } else {
            TestConfigReader.accepted(Map.of(), otherFlag, "--" + name, value);
        }
        if (!name.equals("name")) {
            TestConfigReader.accepted(Map.of("ETCD_" + Flag.environmentSuffix(name), value), otherFlag);
            TestConfigReader.accepted(Map.of("PHAROS_" + Flag.environmentSuffix(name), value), otherFlag);
        }
    }

    @Test
    void few_flags_are_unknown_to_etcd() {
        List<String> etcdFlags =
                Stream.concat(flags(), deprecatedFlags()).map(row -> row.get(0)).toList();
        assertThat(TABLE.current().keySet())
                .filteredOn(name -> !etcdFlags.contains(name))
                .containsExactlyInAnyOrder(
                        "auto-compaction-min-retention",
                        "auto-join",
                        "bootstrap-file",
                        "local-snapshot-dir",
                        "local-snapshot-interval",
                        "reject-empty-passwords",
                        "auto-maintenance",
                        "metrics-registry-prefixes",
                        "discovery-password-file",
                        "port-offset",
                        "enable-console",
                        "console-read-only",
                        "enable-prometheus-sd",
                        "enable-failpoints",
                        "max-connections-per-address",
                        "audit-log",
                        "audit-log-max-size",
                        "audit-log-max-backups");
    }

    @ParameterizedTest
    @MethodSource("deprecatedFlags")
    void every_deprecated_flag_is_accepted_with_a_warning(List<String> row) {
        String name = row.get(0);
        String replacement = row.get(1);
        if (name.equals("discovery")) {
            assertThat(TestConfigReader.options("--discovery", "http://x:1/token")
                            .unsupported())
                    .containsExactly("--discovery=http://x:1/token");
            return;
        }
        String value = sample(name);
        List<String> warnings = TestConfigReader.messages(
                TestConfigReader.accepted(Map.of(), "--" + name + "=" + value).notices());
        if (replacement.equals("none")) {
            assertThat(warnings).anyMatch(text -> text.startsWith("flag --" + name + " has no effect in Pharos: "));
            return;
        }
        String instead = replacement.startsWith("gate ")
                ? "feature-gates=" + replacement.substring(5) + "=" + value
                : replacement;
        assertThat(warnings).contains("flag --" + name + " is deprecated; use --" + instead + " instead");
    }

    private static String sample(String name) {
        if (name.equals("proxy")) {
            return "off";
        }
        FlagType flagType = TABLE.type(name).orElseThrow();
        return switch (flagType) {
            case BOOL -> "false";
            case DURATION -> "7s";
            case LIST -> "stdout";
            case TEXT -> "x";
            default -> "7";
        };
    }

    @Test
    void a_deprecated_flag_sets_its_replacement() {
        ServerOptions options = TestConfigReader.options(
                "--experimental-corrupt-check-time=5m",
                "--experimental-watch-progress-notify-interval",
                "3s",
                "--experimental-enable-lease-checkpoint",
                "--experimental-initial-corrupt-check=true",
                "--debug",
                "--ca-file=a.pem");
        assertThat(options.storage().corruptCheckInterval()).hasMinutes(5);
        assertThat(options.service().watchProgressInterval()).hasSeconds(3);
        assertThat(options.gates().isEnabled(FeatureGate.LEASE_CHECKPOINT)).isTrue();
        assertThat(options.gates().isEnabled(FeatureGate.INITIAL_CORRUPT_CHECK)).isTrue();
        assertThat(options.diagnostics().log().level().label()).isEqualTo("debug");
        assertThat(options.security().client().caFile()).contains("a.pem");
    }

    @Test
    void a_current_flag_wins_over_a_deprecated_one() {
        ConfigResult.Options result = TestConfigReader.accepted(
                Map.of(),
                "--experimental-corrupt-check-time=5m",
                "--corrupt-check-time=1m",
                "--experimental-compact-hash-check-enabled=true",
                "--feature-gates=CompactHashCheck=false");
        assertThat(result.options().storage().corruptCheckInterval()).hasMinutes(1);
        assertThat(result.options().gates().isEnabled(FeatureGate.COMPACT_HASH_CHECK))
                .isFalse();
        assertThat(TestConfigReader.messages(result.notices()))
                .contains("flag --experimental-corrupt-check-time is overridden by --corrupt-check-time");
    }

    @Test
    void obsolete_flags_take_no_argument() {
        List<String> warnings =
                TestConfigReader.messages(TestConfigReader.accepted(Map.of(), "-v", "--snapshot", "--force")
                        .notices());
        assertThat(warnings.stream()
                        .filter(text -> text.contains("has no effect"))
                        .toList())
                .hasSize(3);
    }

    @Test
    void every_flag_is_in_the_help() {
        ConfigResult result = TestConfigReader.read(Map.of(), "--name", "x", "-h");
        assertThat(result).isInstanceOf(ConfigResult.ShowHelp.class);
        ConfigResult.ShowHelp help = (ConfigResult.ShowHelp) result;
        assertThat(help.stderr()).contains("Usage:");
        assertThat(flags().map(row -> "  --" + row.get(0) + " '").collect(Collectors.toList()))
                .allMatch(help.stdout()::contains);
    }
}
