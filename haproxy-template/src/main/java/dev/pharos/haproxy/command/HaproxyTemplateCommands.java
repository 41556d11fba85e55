package dev.pharos.haproxy.command;

import com.google.common.collect.ObjectArrays;
import dev.pharos.client.model.KeyValue;
import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.formats.registry.DiscoveryKeys;
import dev.pharos.formats.registry.DiscoveryKeys.KeyType;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.formats.registry.ServiceSettings;
import dev.pharos.haproxy.command.RenderPreview.Preview;
import dev.pharos.haproxy.files.AtomicFileWriter;
import dev.pharos.haproxy.files.GenerationStore;
import dev.pharos.haproxy.files.GenerationStore.Generation;
import dev.pharos.haproxy.files.LineDiff;
import dev.pharos.haproxy.files.ShellCommand.CommandResult;
import dev.pharos.haproxy.files.StateDirectory;
import dev.pharos.haproxy.files.TextFile;
import dev.pharos.haproxy.registry.RegistrySnapshot;
import dev.pharos.haproxy.registry.RegistrySource;
import dev.pharos.haproxy.registry.SettingTypes;
import dev.pharos.haproxy.runtime.SyncTarget;
import dev.pharos.haproxy.status.StatusReport;
import dev.pharos.haproxy.sync.SyncStatus;
import dev.pharos.haproxy.sync.Synchronizer;
import dev.pharos.haproxy.sync.Synchronizer.RoundResult;
import dev.pharos.runtime.process.BuildInfo;
import dev.pharos.runtime.text.TerminalText;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** The command line of {@code haproxy-template}. The default command is {@code run}. */
public final class HaproxyTemplateCommands {
    private HaproxyTemplateCommands() {}

    @Command(
            name = "haproxy-template",
            description = "Generates the configuration of HAProxy, or of another application, from the service"
                    + " registry and keeps it up to date. Without a command, 'run' is used.")
    private static final class Root {}

    private static final OptionSpec HELP = OptionSpec.builder("-h", "--help")
            .usageHelp(true)
            .scopeType(ScopeType.INHERIT)
            .description("show this help")
            .build();

    private static final OptionSpec VERSION = OptionSpec.builder("--version")
            .versionHelp(true)
            .description("show the version")
            .build();

    /** Executes a command. Returns the exit code: 0 for success, 1 for an error, 2 for invalid arguments. */
    public static int execute(String[] arguments, PrintWriter out, PrintWriter err) {
        CommandLine line = new CommandLine(CommandSpec.forAnnotatedObject(new Root())
                        .addOption(HELP)
                        .addOption(VERSION)
                        .version(BuildInfo.current().line()))
                .addSubcommand(new RunCommand())
                .addSubcommand(new CheckCommand())
                .addSubcommand(new ExplainCommand())
                .addSubcommand(new GenerationsCommand())
                .addSubcommand(new RollbackCommand())
                .addSubcommand(new ResumeCommand())
                .addSubcommand(new StatusCommand())
                .registerConverter(Duration.class, new DurationConverter())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setOut(out)
                .setErr(err)
                .setExecutionExceptionHandler((failure, command, parsed) -> {
                    err.println(describe(failure));
                    return 1;
                });
        return line.execute(withCommand(arguments, line));
    }

    /** The message of a FileSystemException may be only the file's name, so its class is added. */
    private static String describe(Exception failure) {
        String message = failure.getMessage();
        return message == null || failure instanceof FileSystemException ? failure.toString() : message;
    }

    private static String[] withCommand(String[] arguments, CommandLine line) {
        boolean isNamed = arguments.length > 0
                && (line.getSubcommands().containsKey(arguments[0]) || arguments[0].matches("-h|--help|--version"));
        return isNamed ? arguments : ObjectArrays.concat("run", arguments);
    }

    /** What all commands have in common. */
    abstract static class Subcommand implements Callable<Integer> {
        @Mixin
        CommonOptions options = new CommonOptions();

        @Spec
        CommandSpec spec = CommandSpec.create();

        /** Returns the exit code. */
        abstract int run(PrintWriter out) throws Exception;

        @Override
        public final Integer call() throws Exception {
            return run(spec.commandLine().getOut());
        }
    }

    @Command(
            name = "check",
            description =
                    "Renders and validates the files for the current state of the registry, without installing them.")
    private static final class CheckCommand extends Subcommand {
        @Override
        int run(PrintWriter out) throws Exception {
            try (RenderPreview preview = new RenderPreview(options)) {
                CommandResult result =
                        preview.render(options.timeout).renderResult().validate(options.program.validator());
                result.output().lines().forEach(out::println);
                out.println(result.isAccepted() ? "accepted" : "rejected");
                return result.isAccepted() ? 0 : 1;
            }
        }
    }

    /**
     * Shows which lines of the files come from which keys of a service. This works with any template: it renders the
     * files once without each key, and the lines that are missing then come from that key.
     */
    @Command(name = "explain", description = "Shows which keys and revisions of a service produced which lines.")
    private static final class ExplainCommand extends Subcommand {
        @Parameters(paramLabel = "SERVICE")
        private String service = "";

        @Override
        int run(PrintWriter out) throws Exception {
            options.restoreRendering(
                    name -> !spec.commandLine().getParseResult().hasMatchedOption(name));
            try (RenderPreview preview = new RenderPreview(options)) {
                Preview rendered = preview.render(options.timeout);
                RegistrySnapshot snapshot = rendered.snapshot();
                ServiceSnapshot serviceSnapshot = snapshot.members(service);
                if (serviceSnapshot.isEmpty()) {
                    out.println(
                            "the registry has no service " + service + "; 'pharos services list' shows all services");
                    return 1;
                }
                out.println(service + ": " + serviceSnapshot);
                conflict(rendered).ifPresent(reason -> out.println("conflict: " + reason));
                hintsFor(serviceSnapshot).map(TerminalText::line).forEach(out::println);
                DiscoveryKeys keys = new DiscoveryKeys(options.registry.registryPrefix);
                for (KeyValue pair :
                        preview.registry().catalog().rawSnapshot().withPrefix(keys.servicePrefix(service))) {
                    out.println(TerminalText.line(pair.key().toUtf8() + " @" + pair.modRevision() + " "
                            + pair.value().toUtf8()));
                    ServiceSnapshot without = keys.parse(pair.key())
                            .map(key -> key.keyType() == KeyType.SETTINGS
                                    ? serviceSnapshot.with(ServiceSettings.EMPTY)
                                    : serviceSnapshot.without(key.id()))
                            .orElse(serviceSnapshot);
                    missing(preview, rendered, snapshot.with(service, without)).forEach(out::println);
                }
                out.println("all lines that depend on the service:");
                missing(preview, rendered, snapshot.without(service)).forEach(out::println);
                return 0;
            }
        }

        /**
         * Returns the conflict of the service. Conflicts between services are found here. Only the running
         * haproxy-template knows whether another process uses a port, so its report is read as well.
         */
        private Optional<String> conflict(Preview rendered) throws IOException {
            String found = rendered.renderResult().rejected().get(service);
            return found != null
                    ? Optional.of(found)
                    : StatusReport.conflict(
                            AtomicFileWriter.read(options.files.state().status()), service);
        }

        private static Stream<String> hintsFor(ServiceSnapshot service) {
            Stream<String> misspelled = service.settings().values().keySet().stream()
                    .flatMap(name -> SettingTypes.findIntended(name)
                            .map(known -> "the setting " + name + " is unknown; did you mean " + known + "?")
                            .stream());
            Stream<String> omitted = service.instances().stream()
                    .map(ServiceInstance::attributes)
                    .flatMap(all -> Stream.concat(Stream.of(all.zone(), all.version()), all.tags().stream()))
                    .filter(text -> !text.isEmpty() && !SettingTypes.isWord(text))
                    .distinct()
                    .map(text -> "hidden from templates, because it is not one word: " + text);
            return Stream.concat(misspelled, omitted);
        }

        private static List<String> missing(RenderPreview preview, Preview rendered, RegistrySnapshot without) {
            List<TextFile> whole = rendered.renderResult().files();
            List<TextFile> less = preview.renderer().render(without).files();
            List<String> lines = new ArrayList<>();
            for (int i = 0; i < whole.size(); i++) {
                String file = String.valueOf(whole.get(i).path().getFileName());
                LineDiff.added(less.get(i).text(), whole.get(i).text())
                        .forEach(line -> lines.add("  " + file + ":" + line.number() + ": " + line.text()));
            }
            return lines;
        }
    }

    @Command(name = "generations", description = "Lists the applied and the rejected configurations, newest first.")
    private static final class GenerationsCommand extends Subcommand {
        @Override
        int run(PrintWriter out) throws Exception {
            StateDirectory state = options.files.usedState();
            state.generationStore().all().forEach(one -> out.println(line(one)));
            if (!state.rejected().all().isEmpty()) {
                out.println("rejected:");
                state.rejected().all().forEach(one -> out.println(line(one)));
            }
            return 0;
        }

        private static String line(Generation one) {
            String beginning = one.story().lines().findFirst().orElse("");
            return "%6d  %s  revision %d  %s".formatted(one.number(), one.at(), one.revision(), beginning);
        }
    }

    @Command(
            name = "rollback",
            description = "Restores an earlier generation, and ignores changes in the registry until you run 'resume'.")
    private static final class RollbackCommand extends Subcommand {
        @Parameters(paramLabel = "GENERATION", arity = "0..1", description = "defaults to the second newest")
        private @Nullable Long number;

        @Override
        int run(PrintWriter out) throws Exception {
            StateDirectory state = options.files.state();
            Optional<Generation> wanted = find(state.generationStore());
            if (wanted.isEmpty()) {
                out.println("there is no such generation; 'haproxy-template generations' lists the stored generations");
                return 1;
            }
            long generation = wanted.get().number();
            state.pin(generation);
            SyncStatus status = new SyncStatus();
            try (SyncTarget target = options.program.target(options.files)) {
                RoundResult result =
                        new Synchronizer(RegistrySource.none(), options.pipeline(target), state, status).round();
                status.state().problem().ifPresent(problem -> out.println(problem.text()));
                String outcome = result == RoundResult.IN_SYNC ? " is in effect" : " is pinned but not yet in effect";
                out.println(
                        "generation " + generation + outcome + "; changes in the registry are ignored until 'resume'");
                return result == RoundResult.IN_SYNC ? 0 : 1;
            }
        }

        private Optional<Generation> find(GenerationStore generationStore) {
            return number != null
                    ? generationStore.find(number)
                    : generationStore.all().stream().skip(1).findFirst();
        }
    }

    @Command(name = "resume", description = "Resumes applying changes from the registry after a rollback.")
    private static final class ResumeCommand extends Subcommand {
        @Override
        int run(PrintWriter out) throws Exception {
            options.files.usedState().unpin();
            return 0;
        }
    }

    @Command(name = "status", description = "Prints the status as JSON. Exits with 1 if there is a problem.")
    private static final class StatusCommand extends Subcommand {
        /** An older report means that the process isn't running: it writes one at least every 30 seconds. */
        private static final Duration FRESH = Duration.ofMinutes(2);

        @Override
        int run(PrintWriter out) throws Exception {
            StateDirectory state = options.files.state();
            Optional<String> report = AtomicFileWriter.read(state.status());
            if (report.isEmpty()) {
                out.println("there is no status in " + state
                        + "; start haproxy-template, or specify the --home or --state of the running process");
                return 1;
            }
            out.println(report.get());
            Duration age =
                    Duration.between(Files.getLastModifiedTime(state.status()).toInstant(), Instant.now());
            if (age.compareTo(FRESH) > 0) {
                spec.commandLine()
                        .getErr()
                        .println("this status was written " + age.toSeconds()
                                + " seconds ago; haproxy-template is probably no longer running");
                return 1;
            }
            return report.get().contains("\"healthy\": true") ? 0 : 1;
        }
    }

    /** Parses durations such as {@code 50ms}, {@code 2s}, {@code 10m} and {@code 1d}. */
    private static final class DurationConverter implements ITypeConverter<Duration> {
        private static final Pattern FORM = Pattern.compile("(\\d{1,9})(ms|s|m|h|d)");

        @Override
        public Duration convert(String text) {
            Matcher found = FORM.matcher(text);
            if (!found.matches()) {
                throw new TypeConversionException(
                        "'" + text + "' is not a valid duration; use a value such as 50ms, 2s, 10m, 4h or 1d");
            }
            long number = Long.parseLong(found.group(1));
            return switch (found.group(2)) {
                case "ms" -> Duration.ofMillis(number);
                case "s" -> Duration.ofSeconds(number);
                case "m" -> Duration.ofMinutes(number);
                case "h" -> Duration.ofHours(number);
                default -> Duration.ofDays(number);
            };
        }
    }
}
