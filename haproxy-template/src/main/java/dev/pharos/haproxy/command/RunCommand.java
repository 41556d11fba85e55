package dev.pharos.haproxy.command;

import dev.pharos.client.Client;
import dev.pharos.discovery.catalog.ServiceCatalog;
import dev.pharos.haproxy.command.RenderPreview.Preview;
import dev.pharos.haproxy.files.AtomicFileWriter;
import dev.pharos.haproxy.files.LineDiff;
import dev.pharos.haproxy.files.ShellCommand;
import dev.pharos.haproxy.files.ShellCommand.CommandResult;
import dev.pharos.haproxy.files.StateDirectory;
import dev.pharos.haproxy.files.TextFile;
import dev.pharos.haproxy.registry.LiveRegistrySource;
import dev.pharos.haproxy.runtime.SyncTarget;
import dev.pharos.haproxy.status.GenerationPublisher;
import dev.pharos.haproxy.status.StatusPages;
import dev.pharos.haproxy.status.StatusReport;
import dev.pharos.haproxy.sync.Debouncer;
import dev.pharos.haproxy.sync.SyncLoop;
import dev.pharos.haproxy.sync.SyncStatus;
import dev.pharos.haproxy.sync.SyncStatus.LastChange;
import dev.pharos.haproxy.sync.SyncStatus.Problem;
import dev.pharos.haproxy.sync.Synchronizer;
import dev.pharos.haproxy.sync.Synchronizer.RoundResult;
import dev.pharos.haproxy.sync.Synchronizer.SyncPipeline;
import dev.pharos.runtime.http.HttpService;
import dev.pharos.wire.internal.platform.PlatformFiles;
import dev.pharos.wire.internal.platform.Systemd;
import java.io.Closeable;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

@Command(name = "run", description = "Keeps HAProxy in sync with the registry until the process is stopped.")
final class RunCommand extends HaproxyTemplateCommands.Subcommand {
    private static final System.Logger LOG = System.getLogger(RunCommand.class.getName());

    @Option(names = "--once", description = "exit as soon as the latest state of the registry is in effect")
    private boolean once;

    @Option(names = "--dry-run", description = "show the changes and how they would be applied, without applying them")
    private boolean isDryRun;

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            defaultValue = "50ms",
            description = "batch changes until the registry has been quiet for this long (default: ${DEFAULT-VALUE})")
    private Duration quiet = Duration.ofMillis(50);

    @Option(
            names = "--wait-most",
            paramLabel = "TIME",
            defaultValue = "500ms",
            description = "maximum time for which --wait delays a change (default: ${DEFAULT-VALUE})")
    private Duration max = Duration.ofMillis(500);

    @Option(names = "--status", paramLabel = "HOST:PORT", description = "HTTP address for /status and /metrics")
    private @Nullable String status;

    @Option(
            names = "--publish",
            paramLabel = "NAME",
            description = "show the generations in the web console under this name, and allow rollbacks from there;"
                    + " this stores the generated files in the cluster, under pharos.haproxy/")
    private @Nullable String publishedName;

    @Option(names = "--keys", paramLabel = "PREFIX", description = "watch keys with this prefix from startup")
    private List<String> keys = List.of();

    @Option(
            names = "--hook",
            paramLabel = "COMMAND",
            description = "command to run in the background after each new generation; a failure is only logged")
    private String hook = "";

    @Override
    int run(PrintWriter out) throws Exception {
        return isDryRun ? show(out) : follow();
    }

    private int show(PrintWriter out) throws IOException, InterruptedException {
        try (RenderPreview preview = new RenderPreview(options)) {
            Preview rendered = preview.render(options.timeout);
            List<TextFile> files = rendered.renderResult().files();
            for (TextFile file : files) {
                String before = AtomicFileWriter.read(file.path()).orElse("");
                List<String> lines = LineDiff.show(before, file.text());
                out.println(file.path() + (lines.isEmpty() ? ": unchanged" : ":"));
                lines.forEach(out::println);
            }
            Optional<String> ambiguity = rendered.renderResult().ambiguity();
            if (ambiguity.isPresent()) {
                out.println("rejected: " + ambiguity.get());
                return 1;
            }
            TextFile first = files.get(0);
            out.println("plan:");
            try (SyncTarget target = options.program.target(options.files)) {
                target.plan(AtomicFileWriter.read(first.path()).orElse(""), first.text())
                        .lines()
                        .forEach(out::println);
            }
            return 0;
        }
    }

    private int follow() throws IOException, InterruptedException {
        rejectIf(once && options.program.exec != null, "--once cannot be combined with --exec");
        rejectIf(once && !hook.isBlank(), "--hook cannot be combined with --once; run your command afterwards");
        rejectIf(
                publishedName != null && (once || publishedName.isEmpty() || publishedName.contains("/")),
                "--publish requires a name without a slash, such as lb-1, and cannot be combined with --once");
        StateDirectory state = options.files.state();
        if (options.program.exec == null) {
            return follow(state);
        }
        Closeable lock = lockForExec(state);
        try (lock) {
            return follow(state);
        }
    }

    private void rejectIf(boolean isInvalid, String message) {
        if (isInvalid) {
            throw new ParameterException(spec.commandLine(), message);
        }
    }

    /** Acquires the lock that prevents two processes from stopping each other's HAProxy. */
    private static Closeable lockForExec(StateDirectory state) throws IOException {
        return state.tryLockForExec()
                .orElseThrow(
                        () -> new IllegalStateException("another haproxy-template with --exec is using the state in "
                                + state + " or is still shutting down; stop it first, or use another --home"));
    }

    private int follow(StateDirectory state) throws IOException, InterruptedException {
        options.saveRendering(state);
        Debouncer debouncer = new Debouncer(quiet, max);
        SyncStatus syncStatus = new SyncStatus();
        try (Client client = options.connect();
                LiveRegistrySource registry = new LiveRegistrySource(
                        client, options.registry.source(options.files.cacheFiles()), debouncer::signal);
                SyncTarget target = options.program.target(options.files, debouncer::signal)) {
            registry.follow(keys);
            registry.memoryPlan().addTo(syncStatus.metrics());
            SyncPipeline pipeline = options.pipeline(target);
            Synchronizer synchronizer = new Synchronizer(registry, pipeline, state, syncStatus);
            if (once) {
                return runOnce(debouncer, synchronizer, syncStatus, registry.catalog());
            }
            registry.enableDrainAcks();
            Optional<GenerationPublisher> publisher = Optional.ofNullable(publishedName)
                    .map(name -> new GenerationPublisher(
                            client, options.registry.registryPrefix, name, state, debouncer::signal));
            Instant start = Instant.now();
            Supplier<StatusReport> reports = () -> {
                Instant now = Instant.now();
                return new StatusReport(
                        now,
                        syncStatus.state(),
                        registry.age(),
                        Duration.between(start, now),
                        findRejection(registry.catalog(), publisher));
            };
            PostSyncActions actions = new PostSyncActions(
                    state, reports, hook.isBlank() ? Optional.empty() : Optional.of(HookRunner.of(hook)));
            Consumer<RoundResult> afterRound = result -> {
                actions.take(result);
                publisher.ifPresent(present -> present.publish(reports.get()));
            };
            try {
                serve(
                        new SyncLoop(debouncer, synchronizer, pipeline.rateLimiter(), afterRound),
                        new StatusPages(reports, syncStatus.metrics()));
            } finally {
                publisher.ifPresent(GenerationPublisher::close);
            }
            return 0;
        }
    }

    /** A configuration from the saved copy of the registry is applied, but it does not count as success. */
    private int runOnce(Debouncer debouncer, Synchronizer synchronizer, SyncStatus syncStatus, ServiceCatalog catalog)
            throws InterruptedException {
        long end = System.nanoTime() + options.timeout.toNanos();
        while (System.nanoTime() < end) {
            boolean isCurrent = catalog.isReady();
            RoundResult result = synchronizer.round();
            if ((result == RoundResult.IN_SYNC && isCurrent) || result == RoundResult.FAILED) {
                return result == RoundResult.IN_SYNC ? 0 : 1;
            }
            debouncer.await(Duration.ofMillis(200));
        }
        LOG.log(
                System.Logger.Level.ERROR,
                "the configuration was not applied within {0} seconds (see --patience): {1}",
                options.timeout.toSeconds(),
                syncStatus.state().problem().map(Problem::text).orElse("the registry has not responded"));
        return 1;
    }

    /** Runs the loop until this thread is interrupted. */
    private void serve(SyncLoop loop, StatusPages pages) throws IOException {
        Optional<HttpService> server = status == null ? Optional.empty() : Optional.of(pages.serve(address(status)));
        try {
            loop.run();
        } catch (InterruptedException stopped) {
            LOG.log(System.Logger.Level.INFO, "stopped");
        } finally {
            server.ifPresent(HttpService::close);
        }
    }

    private InetSocketAddress address(String text) {
        int colon = text.lastIndexOf(':');
        String host = colon > 0 ? text.substring(0, colon) : "127.0.0.1";
        try {
            return new InetSocketAddress(host, Integer.parseInt(text.substring(colon + 1)));
        } catch (IllegalArgumentException unfit) {
            throw new ParameterException(spec.commandLine(), "--status must be HOST:PORT, not " + text, unfit);
        }
    }

    private static Optional<String> findRejection(ServiceCatalog catalog, Optional<GenerationPublisher> publisher) {
        return catalog.rejection()
                .map(reason -> "the registry rejects reads: " + reason)
                .or(() -> catalog.sitesRejection().map(reason -> "calls cannot fail over to other sites: " + reason))
                .or(() -> publisher
                        .flatMap(GenerationPublisher::rejection)
                        .map(reason -> "the registry rejects requests for --publish: " + reason));
    }

    /**
     * The actions after a round: it writes the status file, starts the hook and notifies systemd. Errors here have no
     * effect on the synchronization.
     */
    private static final class PostSyncActions {

        private final Path file;
        private final Supplier<StatusReport> reports;
        private final Optional<HookRunner> hook;
        private boolean isReady;
        private long knownGeneration;
        private boolean isSilent;

        PostSyncActions(StateDirectory state, Supplier<StatusReport> reports, Optional<HookRunner> hook) {
            this.file = state.status();
            this.reports = reports;
            this.hook = hook;
        }

        void take(RoundResult result) {
            StatusReport report = reports.get();
            write(report);
            logRegistryState(report.silence());
            long newest = report.state().last().map(LastChange::generation).orElse(0L);
            if (newest != knownGeneration) {
                hook.ifPresent(HookRunner::signal);
                knownGeneration = newest;
            }
            if (result == RoundResult.IN_SYNC && !isReady) {
                isReady = true;
                Systemd.notifyReady();
            }
        }

        private void logRegistryState(Optional<Problem> silence) {
            if (silence.isPresent() && !isSilent) {
                LOG.log(System.Logger.Level.WARNING, silence.get().text());
            } else if (silence.isEmpty() && isSilent) {
                LOG.log(System.Logger.Level.INFO, "the registry is responding again");
            }
            isSilent = silence.isPresent();
        }

        private void write(StatusReport report) {
            Path aside = file.resolveSibling(file.getFileName() + ".new");
            try {
                Files.writeString(aside, report.json());
                PlatformFiles.rename(aside, file);
            } catch (IOException failure) {
                LOG.log(System.Logger.Level.DEBUG, "cannot write the status file: {0}", failure.toString());
            }
        }
    }

    /**
     * Runs the user's hook command on a background thread, one run at a time. Several changes during a run cause only
     * one more run.
     */
    private static final class HookRunner {

        private final ShellCommand command;
        private final Semaphore signals = new Semaphore(0);

        private HookRunner(ShellCommand command) {
            this.command = command;
        }

        static HookRunner of(String line) {
            HookRunner hook = new HookRunner(ShellCommand.of(line));
            Thread thread = new Thread(hook::work, "hook");
            thread.setDaemon(true);
            thread.start();
            return hook;
        }

        /** Requests a run; returns at once. */
        void signal() {
            signals.release();
        }

        private void work() {
            try {
                while (true) {
                    signals.acquire();
                    signals.drainPermits();
                    CommandResult result = command.run();
                    if (!result.isAccepted()) {
                        LOG.log(System.Logger.Level.WARNING, "the hook failed: {0}", result.output());
                    }
                }
            } catch (InterruptedException stopped) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
