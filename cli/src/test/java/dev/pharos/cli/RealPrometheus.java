package dev.pharos.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.pharos.testkit.await.Await;
import dev.pharos.testkit.port.FreePort;
import dev.pharos.testkit.selection.Prerequisites;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** A Prometheus that scrapes some members and has our alert rules, on a clock whose minutes last six seconds. */
final class RealPrometheus implements AutoCloseable {
    static final Path MONITORING = Path.of("../packaging/monitoring").toAbsolutePath();

    private static final Pattern MINUTES = Pattern.compile("(?<=for: |offset |\\[)(\\d+)m");

    private final String url = "http://127.0.0.1:" + FreePort.next();
    private final Process process;

    static void requireInstalled() {
        Prerequisites.program("promtool");
    }

    RealPrometheus(Path folder, List<String> targets) throws IOException {
        requireInstalled();
        Files.createDirectories(folder);
        Files.writeString(
                folder.resolve("alerts.yaml"),
                MINUTES.matcher(Files.readString(MONITORING.resolve("alerts.yaml")))
                        .replaceAll(minutes -> 6 * Integer.parseInt(minutes.group(1)) + "s"));
        Path config = Files.writeString(folder.resolve("prometheus.yaml"), """
                global: {scrape_interval: 1s, scrape_timeout: 1s, evaluation_interval: 1s}
                rule_files: [alerts.yaml]
                scrape_configs: [{job_name: pharos, static_configs: [{targets: ['%s']}]}]
                """.formatted(String.join("','", targets)));
        this.process = new ProcessBuilder(
                        "prometheus",
                        "--config.file=" + config,
                        "--storage.tsdb.path=" + folder.resolve("data"),
                        "--web.listen-address=" + URI.create(url).getAuthority())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("log").toFile())
                .start();
        Await.until("Prometheus scrapes all members", () -> {
            try {
                return query("up == 1").size() == targets.size();
            } catch (IOException starting) {
                return false;
            }
        });
    }

    /** Returns the labels of the series of an expression. */
    List<JsonObject> query(String expression) throws IOException {
        URI query = URI.create(url + "/api/v1/query?query=" + URLEncoder.encode(expression, UTF_8));
        try (InputStream in = query.toURL().openStream()) {
            return JsonParser.parseString(new String(in.readAllBytes(), UTF_8))
                    .getAsJsonObject()
                    .getAsJsonObject("data")
                    .getAsJsonArray("result")
                    .asList()
                    .stream()
                    .map(series -> series.getAsJsonObject().getAsJsonObject("metric"))
                    .toList();
        }
    }

    Set<String> firing() throws IOException {
        return alerts("ALERTS{alertstate='firing'}");
    }

    Set<String> everFired() throws IOException {
        return alerts("last_over_time(ALERTS{alertstate='firing'}[1h])");
    }

    private Set<String> alerts(String expression) throws IOException {
        return query(expression).stream()
                .map(labels -> labels.get("alertname").getAsString())
                .collect(Collectors.toSet());
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
