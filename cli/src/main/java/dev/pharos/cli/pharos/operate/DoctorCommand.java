package dev.pharos.cli.pharos.operate;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Throwables;
import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonObject;
import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.ErrorHint;
import dev.pharos.cli.frame.Flag;
import dev.pharos.cli.frame.ParsedArguments;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.cli.pharos.operate.Diagnosis.Problem;
import dev.pharos.cli.pharos.operate.Diagnosis.Remedy;
import dev.pharos.cli.pharos.services.ConsoleApiClient;
import dev.pharos.cli.pharos.services.MemberPage;
import dev.pharos.cli.pharos.services.ServicesContext;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.Endpoint;
import dev.pharos.client.model.EndpointFailures;
import dev.pharos.client.model.EndpointFailures.Cause;
import dev.pharos.kvstore.datadir.DataDir;
import dev.pharos.runtime.process.BuildInfo;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.text.ProgressLine;
import dev.pharos.runtime.text.TerminalText;
import dev.pharos.wire.internal.GoDuration;
import dev.pharos.wire.internal.platform.PlatformFiles;
import io.grpc.Status;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.security.cert.CertificateExpiredException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/** {@code pharos doctor}: what is wrong with a cluster, an agent or a data directory. */
public final class DoctorCommand implements Command {
    /** Each try waits for a second on the member. */
    private static final int MAX_COMPARISON_TRIES = 180;

    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);
    private static final Remedy START_OTHERS = new Remedy(
            "A member serves clients only when more than half of the members are running and connected. Start the other"
                    + " members. If they are lost permanently, see “Lost quorum” in docs/operate/recovery.md.",
            "systemctl start pharos   # on each machine whose member is down; or: pharos cluster start");

    private static final Remedy START_MEMBERS = new Remedy(
            "Start the members that are down. If a majority is lost permanently, see “Lost quorum” in"
                    + " docs/operate/recovery.md. If a member does not start, check its log and its files:",
            "pharos doctor --data-dir /var/lib/pharos   # on its machine");
    private static final Remedy RENEW = new Remedy(
            "The members are running, and their data is safe. Check the clock of this machine. Then replace the"
                    + " certificate files, which the members load without a restart.",
            "pharos cluster renew   # for a cluster from pharos init");
    private static final Remedy CHECK_CONNECTION = new Remedy(
            "A server is listening, so the members may be healthy. Check the endpoints and the TLS settings of this"
                    + " command, and the validity of its own certificate.",
            "");
    private static final Remedy WAIT =
            new Remedy("The member logged the remaining time when it started. A restart begins the wait again.", "");

    private static final Remedy CHECK_LOAD = new Remedy(
            "An election may be in progress, or the members may be overloaded. Check again:",
            "pharos doctor --command-timeout 30s");
    private static final Gson JSON =
            new GsonBuilder().setPrettyPrinting().disableHtmlEscaping().create();

    private final Diagnosis diagnosis = new Diagnosis();

    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax(
                "",
                "[BUNDLE]",
                """
                Checks a cluster, an agent, or the data directory of a stopped member
                Prints each problem with its cause and the next step, and exits with status 1 if there are problems.
                Changes nothing. Without --agent or --data-dir, checks the cluster at --endpoints.""",
                Flag.bool("production", "also check the requirements for production; needs the role root"),
                Flag.bool("quick", "skip comparing the members' data, which makes each member read its whole store"),
                Flag.string("agent", "", "check the agent at this address, such as " + AgentCheck.DEFAULT_ADDRESS),
                Flag.string("data-dir", "", "check this data directory of a stopped member"),
                Flag.string("wal-dir", "", "WAL directory of the stopped member, if it is separate"),
                Flag.bool("bundle", "also write a zip file for a bug report, without values or secrets, to BUNDLE"));
    }

    @Override
    public List<String> normalize(List<String> arguments) {
        return arguments.stream()
                .flatMap(word -> word.startsWith("--bundle=") ? Stream.of(word.split("=", 2)) : Stream.of(word))
                .toList();
    }

    @Override
    public void run(RunningCommand command) throws InterruptedException {
        boolean wantsBundle = command.arguments().isTrue("bundle");
        Path bundle = Path.of(ServicesContext.positional(command, 0, wantsBundle ? 1 : 0).stream()
                .findFirst()
                .orElse("pharos-doctor-" + Instant.now().toString().replaceAll("[-:]|\\.\\d+", "") + ".zip"));
        Optional<String> agent = ServicesContext.optionalString(command, "agent");
        Optional<Path> dataDir =
                ServicesContext.optionalString(command, "data-dir").map(Path::of);
        Optional<Path> walDir =
                ServicesContext.optionalString(command, "wal-dir").map(Path::of);
        if (walDir.isPresent() && dataDir.isEmpty()) {
            throw ExitException.badArguments("--wal-dir requires --data-dir");
        }
        if (command.arguments().isTrue("production") && (agent.isPresent() || dataDir.isPresent())) {
            throw ExitException.badArguments("--production checks a cluster, so omit --agent and --data-dir");
        }
        try (ServicesContext context = ServicesContext.open(command)) {
            ProgressLine progress = command.progress();
            if (agent.isPresent()) {
                new AgentCheck(agent.get(), context.timeout(), diagnosis).run();
            }
            dataDir.ifPresent(dir -> new DataDirCheck(DataDir.at(dir, walDir), diagnosis).run(progress));
            if (agent.isEmpty() && dataDir.isEmpty()) {
                checkCluster(context, command.arguments(), progress);
            }
            progress.clear();
            context.print(() -> diagnosis.toText(true), () -> JSON.toJsonTree(diagnosis));
            if (wantsBundle) {
                write(bundle);
                context.warn("Wrote " + bundle + ". It may name members, users, services and key prefixes.");
            }
        }
        if (!diagnosis.problems.isEmpty()) {
            throw ExitException.error("");
        }
    }

    private void checkCluster(ServicesContext context, ParsedArguments flags, ProgressLine progress)
            throws InterruptedException {
        ConsoleApiClient pages = new ConsoleApiClient(context);
        String root = context.keys().root();
        Map<String, String> parameters = Map.of(
                "registry",
                root,
                "quick",
                flags.isTrue("quick") ? "true" : "",
                "production",
                flags.isTrue("production") ? "true" : "");
        try {
            JsonObject page = awaitComparison(pages.get("doctor", parameters), pages, parameters, progress);
            addFindings(page);
            if (flags.isTrue("bundle")) {
                addFiles(page, pages);
            }
        } catch (CallFailedException failure) {
            if (!failure.isTransient() || failure.code() == Status.Code.INTERNAL) {
                throw failure;
            }
            checkWithoutLogin(context, failure, parameters);
        }
    }

    /** A login needs a leader. Over HTTP, each member checks the password itself. */
    private void checkWithoutLogin(
            ServicesContext context, CallFailedException failure, Map<String, String> parameters) {
        boolean hasFindings = false;
        Map<String, Remedy> waiting = new LinkedHashMap<>();
        List<String> expired = new ArrayList<>();
        List<String> silent = new ArrayList<>();
        for (Endpoint endpoint : context.client().endpoints()) {
            try {
                MemberPage page = hasFindings
                        ? MemberPage.fetch(endpoint, "/version", context.tls(), PROBE_TIMEOUT)
                        : context.fetchPage(endpoint, "doctor", parameters);
                // A member that has started without a quorum, or after a restore, answers like this.
                if (page.status() == 503 && page.isTemporary()) {
                    boolean isAlive = MemberPage.fetch(endpoint, "/livez", context.tls(), PROBE_TIMEOUT)
                                    .status()
                            == 200;
                    waiting.put(page.text(), isAlive ? WAIT : START_OTHERS);
                } else if (page.status() == 401) {
                    throw ExitException.error("the user name or the password is missing or wrong");
                } else if (page.status() == 200 && !hasFindings) {
                    addFindings(ConsoleApiClient.parse(page.text()));
                    hasFindings = true;
                }
            } catch (IOException unreachable) {
                Throwable cause = Throwables.getRootCause(unreachable);
                (cause instanceof CertificateExpiredException ? expired : silent)
                        .add(endpoint + ": " + cause.getMessage());
            }
        }
        if (!expired.isEmpty()) {
            String title = "The certificate of " + TerminalText.count(expired.size(), "member") + " has expired";
            diagnosis.add("certificate-expired", true, title, String.join("; ", expired), RENEW);
        }
        waiting.forEach((member, remedy) -> diagnosis.add("member-waiting", true, member, "", remedy));
        if (diagnosis.problems.stream().noneMatch(Problem::isCritical)) {
            addUnexplained(failure, hasFindings);
        } else if (!hasFindings) {
            silent.forEach(endpoint -> diagnosis.skipped.add("the member at " + endpoint));
        }
    }

    /** Advises a recovery only if nothing shows that the members are running. */
    private void addUnexplained(CallFailedException failure, boolean hasResponse) {
        EndpointFailures failures = failure.endpointFailures();
        String hint = ErrorHint.of(failure).replaceFirst("^Hint: ", "");
        String cause = hint.isEmpty() ? failure.description() : hint;
        if (failures.has(Cause.CERTIFICATE) || failures.has(Cause.WRONG_PROTOCOL)) {
            diagnosis.add("cannot-connect", true, "The connection to the members fails", cause, CHECK_CONNECTION);
        } else if (failures.has(Cause.NO_LEADER)) {
            diagnosis.add("no-leader", true, "The cluster has no leader", cause, START_MEMBERS);
        } else if (hasResponse) {
            diagnosis.add("slow-answer", true, "A member is running, but a call to it failed", cause, CHECK_LOAD);
        } else {
            diagnosis.add("no-answer", true, "No member responds", cause, START_MEMBERS);
        }
    }

    /** Returns the last page fetched. The page itself reports if the comparison of the members' data is missing. */
    private static JsonObject awaitComparison(
            JsonObject first, ConsoleApiClient pages, Map<String, String> parameters, ProgressLine progress)
            throws InterruptedException {
        JsonObject page = first;
        for (int i = 0;
                i < MAX_COMPARISON_TRIES
                        && ConsoleApiClient.text(page, "isComparing").equals("true");
                i++) {
            progress.show("comparing the members' data");
            page = pages.get("doctor", parameters);
        }
        return page;
    }

    private void addFindings(JsonObject page) {
        for (JsonObject problem : ConsoleApiClient.objects(page, "problems")) {
            diagnosis.problems.add(new Problem(
                    ConsoleApiClient.text(problem, "code"),
                    problem.get("isCritical").getAsBoolean(),
                    ConsoleApiClient.text(problem, "title"),
                    ConsoleApiClient.text(problem, "cause"),
                    ConsoleApiClient.text(problem, "step"),
                    ConsoleApiClient.text(problem, "command")));
        }
        diagnosis.checked.add("members "
                + String.join(
                        ", ",
                        ConsoleApiClient.objects(page, "members").stream()
                                .map(member -> ConsoleApiClient.text(member, "name"))
                                .toList()));
        diagnosis.checked.add(TerminalText.count(page.get("keys").getAsLong(), "key"));
        if (page.has("services")) {
            diagnosis.checked.add(TerminalText.count(page.get("services").getAsLong(), "service"));
        }
        if (page.has("backupAgeSeconds")) {
            diagnosis.checked.add("the backup, which is "
                    + GoDuration.format(
                            Duration.ofSeconds(page.get("backupAgeSeconds").getAsLong())) + " old");
        }
        diagnosis.skipped.addAll(ConsoleApiClient.strings(page, "skipped"));
        for (JsonObject part : ConsoleApiClient.objects(page, "memory")) {
            diagnosis.memory.add(new Diagnosis.MemoryPart(
                    ConsoleApiClient.text(part, "process"),
                    ConsoleApiClient.text(part, "part"),
                    part.get("usedBytes").getAsLong(),
                    part.get("limitBytes").getAsLong()));
        }
    }

    private void addFiles(JsonObject overview, ConsoleApiClient pages) throws InterruptedException {
        overview.remove("problems");
        diagnosis.files.put("overview.json", JSON.toJson(overview));
        try {
            JsonObject bundle = pages.get("bundle", Map.of());
            diagnosis.files.put("metrics.txt", bundle.remove("metrics").getAsString());
            diagnosis.files.put("threads.txt", bundle.remove("threads").getAsString());
            diagnosis.files.put("members.json", JSON.toJson(bundle));
        } catch (ExitException | CallFailedException failure) {
            diagnosis.skipped.add("the reports, metrics and threads for the bundle: " + failure.getMessage());
        }
    }

    private void write(Path bundle) {
        diagnosis.files.put(
                "doctor.txt", BuildInfo.current().line() + ", " + Instant.now() + "\n\n" + diagnosis.toText(false));
        try (ZipOutputStream zip =
                new ZipOutputStream(Channels.newOutputStream(PlatformFiles.createPrivateFile(bundle)))) {
            for (Map.Entry<String, String> file : diagnosis.files.entrySet()) {
                zip.putNextEntry(new ZipEntry(file.getKey()));
                zip.write(file.getValue().getBytes(UTF_8));
            }
        } catch (FileAlreadyExistsException exists) {
            throw new IllegalStateException(bundle + " already exists; choose another name", exists);
        } catch (IOException failure) {
            throw new IllegalStateException("cannot write " + bundle + ": " + failure, failure);
        }
    }
}
