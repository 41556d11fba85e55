package dev.pharos.cli.pharos.config;

import com.google.common.collect.Sets;
import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.pharos.cli.frame.Flag;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.client.lease.KeepAliveLease;
import dev.pharos.formats.internal.config.ConfigMarker;
import dev.pharos.formats.internal.config.ConfigQuestion;
import dev.pharos.formats.internal.config.ConfigReport;
import dev.pharos.formats.internal.config.ConfigState;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.text.AlignedColumns;
import dev.pharos.runtime.text.ByteText;
import dev.pharos.runtime.text.TerminalText;
import dev.pharos.wire.value.Bytes;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;

/** Asks the readers of a configuration for their reports, for {@code pharos config status} and around each push. */
final class StatusInquiry implements AutoCloseable {
    static final Flag WAIT =
            Flag.duration("wait", "2s", "time to wait for responses; up to 5 times as long for registered instances");

    private static final Duration TTL = Duration.ofSeconds(10);
    private static final int MAX_ROUNDS = 5;

    private final ConfigStore store;
    private final Duration wait;
    private final KeepAliveLease lease;

    StatusInquiry(ConfigStore store, RunningCommand command) {
        this.store = store;
        this.wait = command.arguments().duration(WAIT.name());
        if (wait.isNegative()) {
            throw ExitException.badArguments("--wait must not be negative");
        }
        this.lease = store.cluster
                .client()
                .leases()
                .withTimeout(store.cluster.timeout())
                .keepAlive(TTL);
    }

    private List<ConfigMarker> ask(List<String> names) throws InterruptedException {
        List<ConfigMarker> questions = names.stream()
                .map(name -> store.keys.withApplication(name).newQuestion())
                .toList();
        Bytes request = new ConfigQuestion(ConfigQuestion.Kind.REPORT, List.of()).encode();
        store.run(ConfigState.inBatches(questions.stream()
                .map(question -> ConfigState.put(question.key(), request, lease.id()))
                .toList()));
        return questions;
    }

    /** Returns the reports of the instances that read any of some names, by APPLICATION/ID. */
    SortedMap<String, ConfigReport> findReaders(List<String> names) throws InterruptedException {
        List<ConfigMarker> questions = ask(names);
        long registered = names.stream().mapToLong(store::registered).sum();
        SortedMap<String, ConfigReport> reports;
        int round = 0;
        do {
            // The number of unregistered instances is unknown, so always wait for the whole time.
            Thread.sleep(wait.toMillis());
            reports = store.reports(questions);
        } while (reports.size() < registered && ++round < MAX_ROUNDS);
        return reports;
    }

    /**
     * Waits until the readers that were found before a publication have processed it. An instance answers a question
     * only after it has applied or rejected all earlier changes, which can take much longer than finding the instance.
     *
     * @throws RuntimeException if an instance has rejected the change, or does not respond
     */
    void requireAccepted(List<String> names, Map<String, ConfigReport> before, boolean hasChanged)
            throws InterruptedException {
        List<ConfigMarker> questions = ask(names);
        Set<String> readers = before.keySet();
        long end = System.nanoTime() + Canary.RESPONSE_TIMEOUT.toNanos();
        SortedMap<String, ConfigReport> reports;
        do {
            Thread.sleep(Canary.POLL_INTERVAL.toMillis());
            reports = store.reports(questions);
            reports.forEach((id, report) -> {
                // An application that was already rejecting its own files must not fail a push of the shared files.
                boolean isUnrelated = hasChanged
                        && !names.contains(applicationOf(id))
                        && before.containsKey(id)
                        && before.get(id)
                                .state()
                                .rejection()
                                .equals(report.state().rejection())
                        && names.stream()
                                .noneMatch(name -> report.state()
                                        .rejection()
                                        .contains(
                                                store.keys.withApplication(name).prefix()));
                if (!report.state().rejection().isEmpty() && !isUnrelated) {
                    throw new IllegalStateException("the change is published, but "
                            + TerminalText.line(applicationOf(id) + " on " + report.instance() + " rejected it: "
                                    + report.state().rejection())
                            + "\nNew instances may fail to start. Correct the files, or run: pharos config"
                            + " rollback --application "
                            + TerminalText.shellWord(
                                    names.contains(applicationOf(id)) ? applicationOf(id) : names.get(0)));
                }
            });
        } while (!reports.keySet().containsAll(readers) && System.nanoTime() - end < 0);
        // The report of an instance that has stopped in the meantime is gone.
        long silent = Sets.difference(readers, reports.keySet()).stream()
                .filter(id -> store.report(id).isPresent())
                .count();
        if (silent > 0) {
            throw ExitException.error("the change is published, but " + silent + " of " + readers.size()
                    + " instances have not confirmed it; see: pharos config status APPLICATION");
        }
    }

    @Override
    public void close() {
        lease.close();
    }

    void show(String name) throws InterruptedException {
        SortedMap<String, ConfigReport> reports = findReaders(List.of(name));
        long registered = store.registered(name);
        print(reports, registered, store.read(name));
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
                            + store.keys.withApplication(name).reports()));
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
