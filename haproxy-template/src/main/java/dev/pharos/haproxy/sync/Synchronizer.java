package dev.pharos.haproxy.sync;

import dev.pharos.formats.registry.DiscoveryKeys.ParsedKey;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.haproxy.config.Bind;
import dev.pharos.haproxy.files.AtomicFileWriter;
import dev.pharos.haproxy.files.ConfigValidator;
import dev.pharos.haproxy.files.GenerationStore;
import dev.pharos.haproxy.files.GenerationStore.Generation;
import dev.pharos.haproxy.files.StateDirectory;
import dev.pharos.haproxy.files.TextFile;
import dev.pharos.haproxy.registry.RegistrySnapshot;
import dev.pharos.haproxy.registry.RegistrySource;
import dev.pharos.haproxy.render.RenderResult;
import dev.pharos.haproxy.render.ServiceRejections;
import dev.pharos.haproxy.render.TemplateRenderer;
import dev.pharos.haproxy.render.TemplateRenderer.TemplateException;
import dev.pharos.haproxy.runtime.RunningHaproxy.ApplyResult;
import dev.pharos.haproxy.runtime.RunningHaproxy.ApplyResult.Method;
import dev.pharos.haproxy.runtime.SyncTarget;
import dev.pharos.haproxy.runtime.UpdatePlan;
import dev.pharos.haproxy.sync.SyncStatus.Event;
import dev.pharos.haproxy.sync.SyncStatus.LastChange;
import dev.pharos.runtime.text.TerminalText;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileLockInterruptionException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Updates a target, such as HAProxy, from the registry. Each round renders, validates and writes the files, and then
 * updates the target.
 *
 * <p><b>Guarantee.</b> If a template, a check, the disk or the target fails, the files and the target keep their last
 * working state, and {@link SyncStatus} has the reason. A round doesn't throw in these cases.
 *
 * <p><b>Limit.</b> A stopped application is not started, unless its {@link SyncTarget} does so. It finds valid files
 * when it is started.
 *
 * <pre>
 *   snapshot --&gt; render --&gt; unchanged? --yes--&gt; done
 *                              |no
 *                           validate --rejected--&gt; with a quarantine ----rejected--&gt; stored with the reason
 *                              |                           |
 *                              |  &lt;------------------------+
 *                           plan --reload too early--&gt; postponed
 *                              |
 *                           write files --&gt; update HAProxy --rejected--&gt; restore files
 *                              |
 *                           store generation
 * </pre>
 *
 * <p>Each round starts from a whole snapshot and from the files on disk, so a failed round can simply be repeated.
 * After a start or a failure, it isn't known which files the target uses. The next round then reloads it, unless the
 * files on disk are the newest generation and the target matches them.
 *
 * <p>Belongs to the thread of the {@link SyncLoop}. A file lock excludes other processes during a round.
 */
public final class Synchronizer {
    private static final System.Logger LOG = System.getLogger(Synchronizer.class.getName());

    /** The registry notices a crash within this time. */
    private static final Duration CRASH_DETECTION = Duration.ofMillis(1500);

    private final RegistrySource source;
    private final SyncPipeline pipeline;
    private final StateDirectory state;
    private final SyncStatus status;
    private final ServiceQuarantine quarantine = new ServiceQuarantine();
    private final ValidConfigFinder finder;
    private final UnavailablePorts ports;

    /** The files that the target uses; empty if that isn't known. */
    private List<TextFile> running = List.of();

    /** The pinned generation in the last round. */
    private Optional<Long> pinned = Optional.empty();

    /** The keys that couldn't be decoded in the last round. The registry sends no update for them. */
    private Set<ParsedKey> malformedKeys = Set.of();

    /** Null before the first round. */
    private @Nullable Set<String> sharedAddresses;

    /** The result of a round. */
    public enum RoundResult {
        /** The newest state of the registry is active. */
        IN_SYNC,
        /** Data is still missing; a signal follows when it arrives. */
        WAITING,
        /** The rate limit delays a reload. */
        POSTPONED,
        /** {@link SyncStatus} has the reason; a retry may succeed. */
        FAILED
    }

    public Synchronizer(RegistrySource source, SyncPipeline pipeline, StateDirectory state, SyncStatus status) {
        this.source = source;
        this.pipeline = pipeline;
        this.state = state;
        this.status = status;
        this.ports = new UnavailablePorts(pipeline.target().isChild());
        this.finder = new ValidConfigFinder(pipeline, quarantine, state.rejected());
    }

    /** Runs one round. Blocks while files are validated and the target is updated, which may include a reload. */
    public RoundResult round() throws InterruptedException {
        malformedKeys = source.malformedKeys();
        try {
            Closeable lock = state.lock();
            try (lock) {
                Optional<Generation> generation = pinnedGeneration();
                return generation.isPresent() ? applyGeneration(generation.get()) : syncFromRegistry();
            }
        } catch (TemplateException mistake) {
            return reportFailure(Event.FAILED, "cannot render the templates: " + mistake.getMessage());
        } catch (FileLockInterruptionException stopped) {
            // With the flag still set, the steps of the shutdown would fail, such as saving the registry's copy.
            boolean unused = Thread.interrupted();
            throw new InterruptedException();
        } catch (IOException | RuntimeException failure) {
            return reportFailure(Event.FAILED, "cannot update the configuration: " + failure);
        }
    }

    /**
     * Returns the pinned generation, which has priority over the registry. If it has been deleted, all later ones have
     * the same files.
     */
    private Optional<Generation> pinnedGeneration() {
        Optional<Long> now = state.pinned();
        if (!now.equals(pinned)) {
            // The process that changed the pin may have updated the target, too.
            running = List.of();
            pinned = now;
            status.pinned(now);
        }
        GenerationStore generationStore = state.generationStore();
        return now.flatMap(number -> generationStore.find(number).or(generationStore::newest));
    }

    private RoundResult applyGeneration(Generation generation) throws IOException, InterruptedException {
        return applyFiles(generation.revision(), onDisk(generation.files()), generation.files());
    }

    private RoundResult syncFromRegistry() throws IOException, InterruptedException {
        if (!source.isKnown()) {
            source.unavailableReason().ifPresent(this::logIfNew);
            return RoundResult.WAITING;
        }
        RegistrySnapshot snapshot = source.snapshot();
        awaitCrashBehindReusedAddress(snapshot);
        status.preserved(snapshot.services().values().stream()
                .mapToInt(service -> service.preserved().size())
                .sum());
        RenderResult renderResult = finder.render(snapshot);
        if (renderResult.isComplete() && hasUnavailablePorts(renderResult)) {
            renderResult = finder.render(snapshot);
        }
        if (!renderResult.isComplete()) {
            source.follow(renderResult.wanted());
            return RoundResult.WAITING;
        }
        status.count(Event.RENDERED);
        List<TextFile> before = onDisk(renderResult.files());
        try {
            boolean isInPlace = before.equals(renderResult.files())
                    && renderResult.ambiguity().isEmpty();
            RenderResult wanted = isInPlace ? renderResult : finder.validate(snapshot, renderResult);
            RoundResult result = applyFiles(snapshot.revision(), before, wanted.files());
            if (result == RoundResult.IN_SYNC) {
                // Not earlier: while a reload is delayed, the previous state is active.
                accept(quarantine.apply(snapshot), wanted);
            }
            return result;
        } catch (ConfigRejectedException rejection) {
            reject(snapshot, rejection);
            return RoundResult.FAILED;
        }
    }

    /**
     * An address that two instances have begun to share may belong to a crash that is not known yet. A reload should
     * wait for that, because the servers of an old process cannot be disabled, and it serves one more request on each
     * idle connection.
     */
    private void awaitCrashBehindReusedAddress(RegistrySnapshot snapshot) {
        Set<String> seen = new HashSet<>();
        Set<String> shared = snapshot.services().values().stream()
                .flatMap(service -> service.available().stream())
                .map(ServiceInstance::address)
                .filter(address -> !seen.add(address))
                .collect(Collectors.toSet());
        if (sharedAddresses != null && !sharedAddresses.containsAll(shared)) {
            pipeline.rateLimiter().postpone(System.nanoTime(), CRASH_DETECTION);
        }
        sharedAddresses = shared;
    }

    /**
     * While a port is unavailable, tries new ones before HAProxy does. A service could otherwise make every reload
     * fail, with another port each time.
     */
    private boolean hasUnavailablePorts(RenderResult wanted) throws IOException {
        Map<Bind, String> known = ports.known();
        List<TextFile> before = known.isEmpty() ? List.of() : onDisk(wanted.files());
        if (before.isEmpty() || !pipeline.target().isRunning()) {
            return false;
        }
        Map<Bind, String> found = ports.findBeforeReload(
                before.get(0).text(), wanted.files().get(0).text(), System.nanoTime());
        pipeline.renderer().setUnavailablePorts(found);
        return !found.equals(known);
    }

    private void accept(RegistrySnapshot active, RenderResult rendered) {
        ServiceRejections rejections =
                new ServiceRejections().addAll(quarantine.held()).addAll(rendered.rejected());
        malformedKeys.stream().sorted(Comparator.comparing(ParsedKey::id)).forEach(rejections::add);
        active.services().forEach((name, service) -> {
            if (service.isTruncated()) {
                rejections.add(name, "some of its records are ignored: they exceed the service's share of the memory");
            }
        });
        status.held(quarantine.held().keySet());
        status.conflicts(rejections.toMap())
                .forEach(conflict -> LOG.log(System.Logger.Level.WARNING, "conflict in service {0}", conflict));
        quarantine.accept(active);
        source.onApplied(active);
    }

    private RoundResult applyFiles(long revision, List<TextFile> before, List<TextFile> wanted)
            throws IOException, InterruptedException {
        UpdatePlan plan = plan(before, wanted);
        if (plan.isEmpty() && before.equals(wanted)) {
            status.count(Event.UNCHANGED);
            markRunning(wanted);
            return RoundResult.IN_SYNC;
        }
        // A crashed instance cannot wait for the next reload, and must not get the last requests of the old process.
        if (plan.isReload() && pipeline.target().disableServers(plan.wanted())) {
            running = List.of();
        }
        long now = System.nanoTime();
        if (plan.isReload() && !pipeline.rateLimiter().untilNext(now).isZero()) {
            return RoundResult.POSTPONED;
        }
        if (!before.equals(wanted)) {
            AtomicFileWriter.put(wanted);
        }
        if (plan.isReload()) {
            pipeline.rateLimiter().take(now);
        }
        ApplyResult result = pipeline.target().apply(plan);
        return result.method() == Method.FAILED
                ? restoreFiles(before, wanted, result)
                : finishRound(revision, wanted, result);
    }

    private static List<TextFile> onDisk(List<TextFile> files) throws IOException {
        List<TextFile> found = new ArrayList<>();
        for (TextFile file : files) {
            AtomicFileWriter.read(file.path()).ifPresent(text -> found.add(new TextFile(file.path(), text)));
        }
        return found;
    }

    private UpdatePlan plan(List<TextFile> before, List<TextFile> wanted) {
        String text = wanted.get(0).text();
        if (running.isEmpty()) {
            List<String> mismatches = mismatches(before);
            if (!mismatches.isEmpty()) {
                return UpdatePlan.reload(text, mismatches);
            }
        }
        List<TextFile> from = running.isEmpty() ? before : running;
        List<String> others = wanted.stream()
                .skip(1)
                .filter(file -> !from.contains(file))
                .map(file -> file.path().getFileName() + " has changed")
                .toList();
        return others.isEmpty() ? pipeline.target().plan(from.get(0).text(), text) : UpdatePlan.reload(text, others);
    }

    /**
     * Returns why it isn't certain that the target uses the files on disk. It does if they are the newest generation
     * and the target matches them.
     */
    private List<String> mismatches(List<TextFile> before) {
        if (!pipeline.target().isRunning()) {
            return List.of("HAProxy was not running");
        }
        Optional<Generation> last = state.generationStore().newest();
        return last.filter(generation -> generation.files().equals(before)).isPresent()
                ? pipeline.target().drift(before.get(0).text())
                : List.of("the running configuration is unknown");
    }

    private void markRunning(List<TextFile> wanted) {
        running = wanted;
        if (status.clearProblem()) {
            LOG.log(System.Logger.Level.INFO, "the latest configuration is in effect again");
        }
    }

    private RoundResult finishRound(long revision, List<TextFile> wanted, ApplyResult result) throws IOException {
        markRunning(wanted);
        status.count(result.method() == Method.RELOADED ? Event.RELOADED : Event.COMMANDS);
        String story = pinned.map(number -> "rollback to " + number + ", ").orElse("") + describe(result);
        Generation generation = state.generationStore().add(revision, story, wanted);
        status.recordChange(new LastChange(
                generation.number(), generation.at(), generation.revision(), generation.story(), result.took()));
        LOG.log(
                System.Logger.Level.INFO,
                "applied generation {0} (revision {1}) in {2} ms: {3}",
                "" + generation.number(),
                "" + generation.revision(),
                "" + result.took().toMillis(),
                story);
        return result.isInSync()
                ? RoundResult.IN_SYNC
                : reportFailure(
                        Event.FAILED,
                        "HAProxy does not match the new configuration: " + String.join("; ", result.problems()));
    }

    private static String describe(ApplyResult result) {
        return switch (result.method()) {
            case RELOADED -> "reload: " + String.join("; ", result.reasons());
            case COMMANDS -> TerminalText.count(result.steps(), "server") + " changed without a reload";
            case NOTHING, FAILED -> "only the files changed";
        };
    }

    /** Restores the old files after a failed update, so that the target finds them again when it is restarted. */
    private RoundResult restoreFiles(List<TextFile> before, List<TextFile> wanted, ApplyResult result)
            throws IOException {
        boolean isRunning = pipeline.target().isRunning();
        if (isRunning && !before.isEmpty()) {
            AtomicFileWriter.put(before);
        }
        running = List.of();
        String bound = isRunning && !before.isEmpty() ? before.get(0).text() : "";
        Map<Bind, String> unavailable = ports.findAfterFailure(
                bound, wanted.get(0).text(), String.join("; ", result.problems()), System.nanoTime());
        // The next round leaves out ports that only a service has asked for.
        pipeline.renderer().setUnavailablePorts(unavailable);
        List<String> reasons = new ArrayList<>();
        unavailable.forEach((bind, reason) -> reasons.add("%s needs %s, but %s. Stop the process that uses"
                        .formatted(bind.section().label(), bind.address(), reason)
                + " this address ('ss -ltnp' shows it), or choose another address"));
        reasons.addAll(result.problems());
        return reportFailure(
                isRunning ? Event.REJECTED : Event.FAILED,
                (isRunning
                                ? "the reload failed, so the previous configuration stays in effect: "
                                : "HAProxy is not running: ")
                        + String.join("; ", reasons));
    }

    private void reject(RegistrySnapshot snapshot, ConfigRejectedException rejection) {
        status.count(Event.REJECTED);
        String output = String.valueOf(rejection.getMessage());
        if (logIfNew("the new files failed validation, so the configuration is unchanged: " + output)) {
            finder.storeRejected(snapshot.revision(), output, rejection.files);
        }
    }

    private RoundResult reportFailure(Event event, String text) {
        status.count(event);
        logIfNew(text);
        return RoundResult.FAILED;
    }

    private boolean logIfNew(String text) {
        boolean isNew = status.recordProblem(text);
        if (isNew) {
            LOG.log(System.Logger.Level.WARNING, "{0}", text);
        }
        return isNew;
    }

    /** Returns whether a round is useful without an update from the registry, such as after a change of a template. */
    boolean isOutdated() {
        return pipeline.renderer().isOutdated()
                || !state.pinned().equals(pinned)
                || !source.malformedKeys().equals(malformedKeys);
    }

    /**
     * Checks whether the target still matches its configuration, and whether an unavailable port may be free again. If
     * it returns true, the next round repairs the difference.
     */
    boolean hasDrifted() {
        if (ports.areFreeAgain(System.nanoTime())) {
            pipeline.renderer().setUnavailablePorts(ports.known());
            return true;
        }
        if (running.isEmpty()) {
            return false;
        }
        List<String> drift = pipeline.target().drift(running.get(0).text());
        if (!drift.isEmpty()) {
            LOG.log(System.Logger.Level.WARNING, "configuration drift in HAProxy: {0}", String.join("; ", drift));
            status.count(Event.DRIFTED);
            running = List.of();
        }
        return !drift.isEmpty();
    }

    /** The parts of an update: rendering, validation, the target to update, and the limit for its reloads. */
    public record SyncPipeline(
            TemplateRenderer renderer, ConfigValidator validator, SyncTarget target, ReloadRateLimiter rateLimiter) {}

    /** The check rejects every configuration that can be rendered from a snapshot. */
    static final class ConfigRejectedException extends Exception {
        private static final long serialVersionUID = 1;

        private final transient List<TextFile> files;

        /** @param output the output of the check */
        ConfigRejectedException(String output, List<TextFile> files) {
            super(output);
            this.files = files;
        }
    }
}
