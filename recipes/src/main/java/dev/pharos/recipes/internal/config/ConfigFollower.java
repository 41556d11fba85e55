package dev.pharos.recipes.internal.config;

import static java.lang.System.Logger.Level.ERROR;
import static java.lang.System.Logger.Level.INFO;
import static java.lang.System.Logger.Level.WARNING;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.pharos.client.Client;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.EndpointFailures.Cause;
import dev.pharos.client.model.Subscription;
import dev.pharos.formats.internal.config.ConfigEntry;
import dev.pharos.formats.internal.config.ConfigKeys;
import dev.pharos.formats.internal.config.ConfigMarker;
import dev.pharos.formats.internal.config.ConfigQuestion;
import dev.pharos.formats.internal.config.ConfigReport;
import dev.pharos.formats.internal.config.ConfigVersion;
import dev.pharos.formats.internal.config.InvalidConfigException;
import dev.pharos.recipes.InvalidValueException;
import dev.pharos.recipes.cache.PrefixCache;
import dev.pharos.recipes.cache.PrefixSnapshot;
import dev.pharos.recipes.internal.telemetry.LocalProcess;
import dev.pharos.wire.internal.DurableFiles;
import dev.pharos.wire.value.Bytes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Watches the configuration of one application. The follower offers each change atomically, saves the last accepted
 * configuration on disk, applies canary changes, and reports its status on request.
 *
 * <p>The starting thread calls {@link #load}, and then {@link #start} hands the state to the follower's own thread.
 */
public final class ConfigFollower implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(ConfigFollower.class.getName());
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    /** The application that uses the configuration. */
    public interface Application {
        /** Uses these files from now on, or throws and continues with the previous files. */
        void apply(SortedMap<String, ConfigEntry> files);

        /** Returns the reason if the application is unhealthy. */
        Optional<String> healthProblem();

        /** Returns additional information about the configuration for the operator. */
        default String remark() {
            return "";
        }

        /** Returns a human-readable name of this instance. */
        default String instance() {
            return LocalProcess.host() + ", pid " + LocalProcess.pid();
        }
    }

    /** The watched keys, and the newest revision that any watch has reached. */
    private record View(SortedMap<String, ConfigEntry> keys, long revision) {}

    private final Client client;
    private final Optional<Path> copyFile;
    private final String id = ConfigMarker.newToken();
    private final Set<ConfigScope> scopes = ConcurrentHashMap.newKeySet();
    private final Map<String, PrefixCache> caches = new ConcurrentHashMap<>();
    private final ScheduledExecutorService thread = newThread("pharos-config");
    private final AtomicBoolean isScheduled = new AtomicBoolean();
    private volatile Runnable onUpdate = () -> {};
    private volatile @Nullable ConfigReporter reporter;

    private volatile SortedMap<String, ConfigEntry> inUse = new TreeMap<>();
    private volatile String problem = "";

    /** The files in use outside a canary trial, and the last revision at which they matched the cluster. */
    private SortedMap<String, ConfigEntry> stable = new TreeMap<>();

    private long stableRevision;

    /** The last rejected change. It is not offered again, because each attempt may disrupt the application. */
    private Optional<Map<String, Bytes>> rejected = Optional.empty();

    private Optional<LastGoodCopy> copy = Optional.empty();
    private boolean isSaved;

    /** Creates a follower that keeps its last good copy in a file; see {@link DiskCache}. */
    public ConfigFollower(Client client, Optional<Path> copyFile) {
        this.client = client;
        this.copyFile = copyFile;
    }

    static ScheduledExecutorService newThread(String name) {
        ScheduledThreadPoolExecutor executor = new ScheduledThreadPoolExecutor(
                1,
                task -> {
                    Thread created = new Thread(task, name);
                    created.setDaemon(true);
                    return created;
                },
                new ThreadPoolExecutor.DiscardPolicy());
        executor.setRemoveOnCancelPolicy(true);
        return executor;
    }

    /** Returns the files that the application uses, by their keys. */
    public SortedMap<String, ConfigEntry> files() {
        return inUse;
    }

    /** Returns why the application doesn't use the cluster's configuration. */
    public Optional<String> problem() {
        return Optional.of(problem).filter(text -> !text.isEmpty());
    }

    /**
     * Adds the files of some scopes: those of the cluster, or else those of the last good copy. The scopes are followed
     * even if this fails.
     *
     * @param timeout how long to retry while servers neither respond nor refuse the connection
     * @param check throws an {@link InvalidConfigException} or an {@link InvalidValueException} for files that the
     *     application can't use
     * @param warnings receives a message with the reason if the copy is used
     * @throws CallFailedException if the cluster rejects the read, or is unreachable and there is no copy
     */
    public void load(
            List<ConfigScope> added,
            Duration timeout,
            Consumer<SortedMap<String, ConfigEntry>> check,
            Consumer<String> warnings) {
        if (scopes.isEmpty()) {
            copy = loadCopy(warnings);
        }
        scopes.addAll(added);
        added.forEach(scope -> caches.computeIfAbsent(scope.prefix(), this::watch));
        Optional<LastGoodCopy> fallback = copy.filter(kept -> kept.covers(added));
        if (!problem.isEmpty() && fallback.isPresent()) {
            // An earlier import has come from the copy.
            add(select(added, fallback.get().files()), fallback.get().revision());
            return;
        }
        try {
            View view = readWithRetries(added, timeout);
            SortedMap<String, ConfigEntry> files = select(added, ConfigMarker.resolve(view.keys(), ""));
            fallback.ifPresent(kept -> requireNotRejected(kept, added, files));
            check.accept(files);
            add(files, view.revision());
        } catch (CallFailedException | InvalidConfigException | InvalidValueException failure) {
            if (fallback.isEmpty() || (failure instanceof CallFailedException call && !call.isTransient())) {
                throw failure;
            }
            problem = describe(failure);
            warnings.accept("Starting with the last good configuration (saved at "
                    + fallback.get().time() + " in " + copyFile.orElseThrow() + "), because " + problem);
            add(select(added, fallback.get().files()), fallback.get().revision());
        }
    }

    /**
     * Makes the next start use the last good copy, because this start could not bind the loaded files.
     *
     * @param wouldHelp whether the files of the copy would have helped
     */
    public void rejectLoaded(Predicate<SortedMap<String, ConfigEntry>> wouldHelp) {
        copy.filter(kept -> wouldHelp.test(kept.files())).ifPresent(kept -> save(kept.rejecting(stable)));
    }

    private Optional<LastGoodCopy> loadCopy(Consumer<String> warnings) {
        try {
            Optional<LastGoodCopy> kept = copyFile.isEmpty() ? Optional.empty() : LastGoodCopy.load(copyFile.get());
            // A rejection applies to one start only: a new release may need the change that the old release rejected.
            kept.filter(found -> !found.rejected().isEmpty()).ifPresent(found -> save(found.rejecting(found.files())));
            return kept;
        } catch (IOException unreadable) {
            warnings.accept("Cannot read the last good configuration in " + copyFile.orElseThrow() + ": " + unreadable);
            return Optional.empty();
        }
    }

    /** During a start, an application detects a binding failure too late to fall back to the copy. */
    private static void requireNotRejected(LastGoodCopy kept, List<ConfigScope> added, Map<String, ConfigEntry> files) {
        List<String> keys = kept.rejected().keySet().stream()
                .filter(key -> ConfigScope.contain(added, key))
                .toList();
        if (!keys.isEmpty()
                && keys.stream()
                        .allMatch(key -> ConfigEntry.hash(files, key)
                                .equals(kept.rejected().get(key)))) {
            throw new InvalidConfigException(
                    String.join(", ", keys), "this change was rejected before the restart", null);
        }
    }

    private PrefixCache watch(String prefix) {
        PrefixCache cache = PrefixCache.open(client, prefix);
        Subscription unused = cache.addListener(update -> onUpdate.run());
        return cache;
    }

    private void add(Map<String, ConfigEntry> files, long revision) {
        SortedMap<String, ConfigEntry> all = new TreeMap<>(inUse);
        all.putAll(files);
        stable = all;
        inUse = all;
        stableRevision = stableRevision == 0 ? revision : Math.min(stableRevision, revision);
    }

    private static SortedMap<String, ConfigEntry> select(Collection<ConfigScope> of, Map<String, ConfigEntry> files) {
        SortedMap<String, ConfigEntry> selected = new TreeMap<>(files);
        selected.keySet().removeIf(key -> !ConfigScope.contain(of, key));
        return selected;
    }

    private View readWithRetries(List<ConfigScope> of, Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (true) {
            try {
                return readConsistently(of);
            } catch (CallFailedException failure) {
                // A cold JVM with little CPU time is indistinguishable from an unresponsive server.
                boolean hadNoResponse = failure.isTimeout()
                        && (failure.endpointFailures().isEmpty()
                                || failure.endpointFailures().has(Cause.NO_RESPONSE));
                if (!hadNoResponse || System.nanoTime() - deadline > 0) {
                    throw failure;
                }
            }
        }
    }

    /**
     * Each name has a watch of its own, so one transaction may arrive in parts. The caches are consistent if none of
     * them changed while all of them were synced.
     */
    private View readConsistently(Collection<ConfigScope> of) {
        View before = view(of);
        while (true) {
            cachesOf(of).forEach(PrefixCache::sync);
            View after = view(of);
            if (contents(of, after).equals(contents(of, before))) {
                return after;
            }
            before = after;
        }
    }

    private List<PrefixCache> cachesOf(Collection<ConfigScope> of) {
        return of.stream().map(ConfigScope::prefix).distinct().map(caches::get).toList();
    }

    private View view(Collection<ConfigScope> of) {
        SortedMap<String, ConfigEntry> keys = new TreeMap<>();
        long revision = 0;
        for (PrefixCache cache : cachesOf(of)) {
            PrefixSnapshot snapshot = cache.snapshot();
            revision = Math.max(revision, snapshot.revision());
            snapshot.keyValues()
                    .forEach(pair -> keys.put(
                            pair.key().toUtf8(), new ConfigEntry(pair.value(), pair.modRevision(), pair.lease() != 0)));
        }
        return new View(keys, revision);
    }

    private Map<String, Bytes> contents(Collection<ConfigScope> of, View view) {
        return ConfigEntry.values(select(of, ConfigMarker.resolve(view.keys(), trialOf(view))));
    }

    private Map<String, ConfigQuestion> questionsOf(View view) {
        Map<String, ConfigQuestion> questions = new TreeMap<>();
        view.keys()
                .forEach((key, entry) -> ConfigMarker.parse(key)
                        .filter(marker -> marker.kind() == ConfigMarker.Kind.ASK
                                && entry.hasLease()
                                && ConfigScope.contain(scopes, marker.file()))
                        .flatMap(marker -> ConfigQuestion.parse(entry.value()))
                        .filter(question -> question.isFor(id))
                        .ifPresent(question -> questions.put(key, question)));
        return questions;
    }

    private String trialOf(View view) {
        return questionsOf(view).entrySet().stream()
                .filter(question -> question.getValue().kind() == ConfigQuestion.Kind.TRY)
                .map(question ->
                        ConfigMarker.parse(question.getKey()).orElseThrow().token())
                .findFirst()
                .orElse("");
    }

    /**
     * Starts offering changes to the application.
     *
     * @param application the keys under which the reports are written
     * @param delay for how long changes are batched
     */
    public void start(Application target, ConfigKeys application, Duration delay) {
        ConfigReporter reports = new ConfigReporter(client, application.reports() + id, target);
        reporter = reports;
        onUpdate = () -> schedule(target, reports, delay);
        schedule(target, reports, Duration.ZERO);
    }

    private void schedule(Application target, ConfigReporter reports, Duration delay) {
        if (isScheduled.compareAndSet(false, true)) {
            Future<?> unused = thread.schedule(
                    () -> {
                        isScheduled.set(false);
                        if (!offerAndReport(target::apply, reports::update)) {
                            schedule(target, reports, RETRY_DELAY);
                        }
                    },
                    delay.toNanos(),
                    TimeUnit.NANOSECONDS);
        }
    }

    /** Offers the newest change on the caller's thread, for a follower that is never started. */
    public void poll(Consumer<SortedMap<String, ConfigEntry>> target) {
        try {
            readConsistently(scopes);
            offerAndReport(target, (questions, state) -> {});
        } catch (CallFailedException failure) {
            setProblem(describe(failure));
        }
    }

    /** Saves what was loaded, for a follower that is never started. */
    public void keepCopy() {
        if (problem.isEmpty()) {
            keepCopy(stable);
        }
    }

    /** Returns false if the call must be retried. */
    private boolean offerAndReport(
            Consumer<SortedMap<String, ConfigEntry>> target,
            BiConsumer<Map<String, ConfigQuestion>, ConfigReport.State> reports) {
        if (!caches.values().stream().allMatch(PrefixCache::isReady)) {
            // The last cache calls its listener just before it becomes ready.
            return caches.values().stream().anyMatch(cache -> cache.snapshot().revision() == 0);
        }
        try {
            View view = view(scopes);
            if (isNew(contents(scopes, view))) {
                view = readConsistently(scopes);
            }
            String trial = trialOf(view);
            offerIfNew(select(scopes, ConfigMarker.resolve(view.keys(), trial)), trial, view.revision(), target);
            String newest = inUse.entrySet().stream()
                    .max(Comparator.comparingLong(file -> file.getValue().revision()))
                    .map(Map.Entry::getKey)
                    .orElse("");
            reports.accept(
                    questionsOf(view),
                    new ConfigReport.State(stableRevision, newest, ConfigEntry.hash(inUse, newest), trial, problem));
            return true;
        } catch (CallFailedException failure) {
            if (!failure.isClientClosed()) {
                setProblem(describe(failure));
            }
            return false;
        }
    }

    private boolean isNew(Map<String, Bytes> contents) {
        return !contents.equals(ConfigEntry.values(inUse)) && !rejected.equals(Optional.of(contents));
    }

    private void offerIfNew(
            SortedMap<String, ConfigEntry> wanted,
            String trial,
            long revision,
            Consumer<SortedMap<String, ConfigEntry>> target) {
        Map<String, Bytes> contents = ConfigEntry.values(wanted);
        if (isNew(contents) && !offer(wanted, trial.isEmpty() ? "" : " as a canary", target)) {
            rejected = Optional.of(contents);
            isSaved &= !trial.isEmpty();
            if (trial.isEmpty() && !ConfigEntry.values(stable).equals(ConfigEntry.values(inUse))) {
                offer(stable, " to end the canary trial", target);
            }
        }
        if (contents.equals(ConfigEntry.values(inUse))) {
            inUse = wanted;
            rejected = Optional.empty();
            problem = "";
        }
        if (trial.isEmpty()) {
            if (rejected.isEmpty()) {
                isSaved &= contents.equals(ConfigEntry.values(stable))
                        && copy.filter(kept -> kept.rejected().isEmpty()).isPresent();
                stable = wanted;
                stableRevision = revision;
            }
            keepCopy(wanted);
        }
    }

    private boolean offer(
            SortedMap<String, ConfigEntry> files, String how, Consumer<SortedMap<String, ConfigEntry>> target) {
        List<String> changed = ConfigVersion.differences(ConfigEntry.values(inUse), ConfigEntry.values(files));
        try {
            target.accept(files);
            inUse = files;
            LOG.log(INFO, "Applied a configuration change{0}: {1}", how, String.join(", ", changed));
            return true;
        } catch (Throwable failure) {
            // Includes linkage errors, which would otherwise be lost in a future that is never read.
            boolean isExplained = failure instanceof InvalidConfigException || failure instanceof InvalidValueException;
            problem = isExplained ? String.valueOf(failure.getMessage()) : String.join(", ", changed) + ": " + failure;
            LOG.log(
                    ERROR,
                    "Rejected a configuration change and kept the previous values. " + problem,
                    isExplained ? null : failure);
            return false;
        }
    }

    private void keepCopy(Map<String, ConfigEntry> wanted) {
        if (!isSaved) {
            copy = Optional.of(new LastGoodCopy(
                            scopes.stream().map(ConfigScope::singles).toList(),
                            stable,
                            stableRevision,
                            Instant.now().truncatedTo(ChronoUnit.SECONDS),
                            Map.of())
                    .rejecting(wanted));
            // An optional import may have started without any configuration, which must not be saved as good.
            copy.filter(kept -> kept.revision() > 0).ifPresent(this::save);
            isSaved = true;
        }
    }

    private void save(LastGoodCopy kept) {
        try {
            if (copyFile.isPresent()) {
                kept.save(copyFile.get());
            }
        } catch (IOException unwritable) {
            LOG.log(
                    WARNING,
                    "Cannot save the last good configuration, which is needed to start during an outage;"
                            + " set a writable cache directory: {0}",
                    unwritable.toString());
        }
    }

    private void setProblem(String newProblem) {
        if (!newProblem.equals(problem) && rejected.isEmpty()) {
            problem = newProblem;
            LOG.log(WARNING, "Keeping the current configuration, because {0}", newProblem);
        }
    }

    private static String describe(RuntimeException failure) {
        return failure instanceof CallFailedException call
                ? "the cluster cannot be read: "
                        + (call.endpointFailures().isEmpty() ? call.getMessage() : call.endpointFailures())
                : "the configuration in the cluster is invalid: " + failure.getMessage();
    }

    @Override
    public void close() {
        thread.shutdownNow();
        Optional.ofNullable(reporter).ifPresent(ConfigReporter::close);
        caches.values().forEach(PrefixCache::close);
    }

    /**
     * The configuration that an application last accepted, as it is kept on disk.
     *
     * @param scopes the prefixes of the single keys of its scopes
     * @param revision the last revision at which the files matched the cluster
     * @param rejected the hashes of the keys of a later change that the application rejected; empty for a deletion
     */
    private record LastGoodCopy(
            List<String> scopes,
            SortedMap<String, ConfigEntry> files,
            long revision,
            Instant time,
            Map<String, String> rejected) {
        boolean covers(List<ConfigScope> wanted) {
            return wanted.stream().map(ConfigScope::singles).allMatch(scopes::contains);
        }

        /** Returns this copy with the differences of the given files recorded as rejected. */
        LastGoodCopy rejecting(Map<String, ConfigEntry> others) {
            Map<String, String> hashes = new TreeMap<>();
            ConfigVersion.differences(ConfigEntry.values(files), ConfigEntry.values(others))
                    .forEach(key -> hashes.put(key, ConfigEntry.hash(others, key)));
            return new LastGoodCopy(scopes, files, revision, time, hashes);
        }

        /** Only the owner may read the file, because configuration has secrets. */
        void save(Path file) throws IOException {
            JsonArray prefixes = new JsonArray();
            scopes.forEach(prefixes::add);
            JsonObject contents = new JsonObject();
            files.forEach((key, entry) -> contents.addProperty(
                    key,
                    entry.revision() + " "
                            + Base64.getEncoder().encodeToString(entry.value().toByteArray())));
            JsonObject hashes = new JsonObject();
            rejected.forEach(hashes::addProperty);
            JsonObject json = new JsonObject();
            json.add("scopes", prefixes);
            json.add("files", contents);
            json.addProperty("revision", revision);
            json.addProperty("time", time.toString());
            json.add("rejected", hashes);
            Files.createDirectories(file.toAbsolutePath().resolveSibling("."));
            DurableFiles.replacePrivate(file, out -> out.write(json.toString().getBytes(StandardCharsets.UTF_8)));
        }

        static Optional<LastGoodCopy> load(Path file) throws IOException {
            try {
                JsonObject json = JsonParser.parseString(Files.readString(file)).getAsJsonObject();
                SortedMap<String, ConfigEntry> files = new TreeMap<>();
                json.getAsJsonObject("files").asMap().forEach((key, text) -> {
                    String[] parts = text.getAsString().split(" ", 2);
                    files.put(
                            key,
                            new ConfigEntry(
                                    Bytes.copyOf(Base64.getDecoder().decode(parts[1])),
                                    Long.parseLong(parts[0]),
                                    false));
                });
                Map<String, String> rejected = new TreeMap<>();
                json.getAsJsonObject("rejected").asMap().forEach((key, hash) -> rejected.put(key, hash.getAsString()));
                return Optional.of(new LastGoodCopy(
                        json.getAsJsonArray("scopes").asList().stream()
                                .map(JsonElement::getAsString)
                                .toList(),
                        files,
                        json.get("revision").getAsLong(),
                        Instant.parse(json.get("time").getAsString()),
                        rejected));
            } catch (NoSuchFileException missing) {
                return Optional.empty();
            } catch (RuntimeException malformed) {
                throw new IOException("the file is corrupt", malformed);
            }
        }
    }
}
