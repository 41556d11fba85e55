package dev.pharos.cli.pharos.config;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.client.lease.KeepAliveLease;
import dev.pharos.formats.internal.config.ConfigMarker;
import dev.pharos.formats.internal.config.ConfigQuestion;
import dev.pharos.formats.internal.config.ConfigReport;
import dev.pharos.formats.internal.config.ConfigState;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.text.AlignedColumns;
import dev.pharos.runtime.text.ByteText;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/** {@code pharos config status}: asks the readers of a name for their reports, and shows them. */
record StatusInquiry(ConfigStore store, RunningCommand command) {
    private static final Duration TTL = Duration.ofSeconds(10);
    private static final int MAX_ROUNDS = 5;

    void run(String name) throws InterruptedException {
        if (command.arguments().duration("wait").isNegative()) {
            throw ExitException.badArguments("--wait must not be negative");
        }
        ConfigMarker question = store.keys.question(name, ConfigMarker.newToken());
        long registered = store.registered(name);
        SortedMap<String, ConfigReport> reports;
        try (KeepAliveLease lease = store.cluster
                .client()
                .leases()
                .withTimeout(store.cluster.timeout())
                .keepAlive(TTL)) {
            store.run(ConfigState.inBatches(List.of(ConfigState.put(
                    question.key(), new ConfigQuestion(ConfigQuestion.Kind.REPORT, List.of()).encode(), lease.id()))));
            int round = 0;
            do {
                // The number of unregistered instances is unknown, so always wait for the whole time.
                Thread.sleep(command.arguments().duration("wait").toMillis());
                reports = store.reports(store.keys.reports());
                reports.values().removeIf(report -> !report.answers(question));
            } while (reports.size() < registered && ++round < MAX_ROUNDS);
        }
        print(reports, registered, store.read());
        long rejections = reports.values().stream()
                .filter(report -> !report.state().rejection().isEmpty())
                .count();
        if (rejections > 0) {
            throw ExitException.error(
                    rejections + " of " + reports.size() + " instances rejected the newest configuration;"
                            + " correct it, or revert it with pharos config rollback");
        }
        if (reports.isEmpty() || reports.size() < registered) {
            throw ExitException.error(
                    ByteText.ofUnicode(reports.size() + " instances that read " + name + " responded, and " + registered
                            + " are registered. Check the name."
                            + " If authentication is enabled, check that the instances may write to "
                            + store.keys.reports(name)));
        }
    }

    private void print(Map<String, ConfigReport> reports, long registered, ConfigState state) {
        AlignedColumns table = AlignedColumns.withHead("APPLICATION", "INSTANCE", "VERSION", "STATE", "DETAILS");
        JsonArray rows = new JsonArray();
        reports.entrySet().stream()
                .sorted(Comparator.comparing(each ->
                        applicationOf(each.getKey()) + " " + each.getValue().instance()))
                .forEach(each -> {
                    ConfigReport report = each.getValue();
                    String version = state.versionOf(report.state());
                    table.row(
                            applicationOf(each.getKey()),
                            report.instance(),
                            version,
                            report.summary(),
                            report.details());
                    JsonObject row = new JsonObject();
                    row.addProperty("application", applicationOf(each.getKey()));
                    row.addProperty("instance", report.instance());
                    row.addProperty("version", version);
                    row.addProperty("state", report.summary());
                    row.addProperty("rejection", report.state().rejection());
                    row.addProperty("healthProblem", report.healthProblem());
                    row.addProperty("remark", report.remark());
                    rows.add(row);
                });
        long newest = state.versions().isEmpty() ? 0 : state.versions().lastKey();
        JsonObject json = new JsonObject();
        json.addProperty("newestVersion", newest);
        json.addProperty("registered", registered);
        json.add("instances", rows);

        store.cluster.print(
                () -> (reports.isEmpty() ? "" : table.toString())
                        + (newest == 0 ? "No version has been published yet." : "The newest version is " + newest + ".")
                        + (state.unrecorded().isEmpty() || newest == 0
                                ? "\n"
                                : " A + means that the instance also has later direct writes.\n"),
                () -> json);
    }

    private static String applicationOf(String id) {
        return id.substring(0, Math.max(0, id.lastIndexOf('/')));
    }
}
