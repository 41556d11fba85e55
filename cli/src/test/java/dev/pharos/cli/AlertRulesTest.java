package dev.pharos.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class AlertRulesTest {
    private static final Path CASES = Path.of("src/test/resources/alerts-test.yaml");

    @Test
    void each_alert_has_a_runbook_and_a_test() throws IOException {
        String rules = Files.readString(RealPrometheus.MONITORING.resolve("alerts.yaml"));
        List<String> alerts = Pattern.compile("alert: (\\w+)")
                .matcher(rules)
                .results()
                .map(alert -> alert.group(1))
                .toList();
        String runbooks = Files.readString(Path.of("../docs/operate/monitoring.md"));
        String cases = Files.readString(CASES);

        assertThat(alerts).isNotEmpty().allSatisfy(alert -> {
            assertThat(rules).contains("/operate/monitoring.md#" + alert.toLowerCase(Locale.ROOT) + "\n");
            assertThat(runbooks).contains("\n### " + alert + "\n");
            assertThat(cases).contains("alertname=\"" + alert + "\"");
        });
    }

    @Test
    @Tag("long")
    void promtool_finds_each_alert_firing_when_it_should() throws Exception {
        RealPrometheus.requireInstalled();
        Process promtool = new ProcessBuilder("promtool", "test", "rules", CASES.toString())
                .redirectErrorStream(true)
                .start();
        String output = new String(promtool.getInputStream().readAllBytes(), UTF_8);

        assertThat(promtool.waitFor()).as(output).isZero();
    }
}
