package dev.pharos.agent.registration;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.discovery.DiscoveryClient;
import dev.pharos.discovery.health.FlapDampingOptions;
import dev.pharos.discovery.health.HealthMonitor;
import dev.pharos.discovery.health.HealthState;
import dev.pharos.discovery.model.DiscoveryException;
import dev.pharos.discovery.registration.Registration;
import dev.pharos.discovery.registration.RegistrationRequest;
import dev.pharos.formats.registry.InstanceAttributes;
import dev.pharos.formats.registry.InstanceStatus;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.wire.internal.DurableFiles;
import dev.pharos.wire.internal.platform.PlatformFiles;
import java.io.IOException;
import java.io.InputStream;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one instance registered for each file in a directory. Thread-safe.
 *
 * <p>A file that becomes invalid keeps its last valid definition, and a directory that can't be read keeps all of them:
 * a typing error must not take a service down.
 */
public final class ServiceDefinitionDirectory implements AutoCloseable {
    private static final int MAX_DEFINITION_BYTES = 64 * 1024;

    private static final System.Logger LOG = System.getLogger(ServiceDefinitionDirectory.class.getName());
    private static final Pattern FILE_NAME = Pattern.compile("([^.].*)\\.(?:yaml|yml|json)");

    private final Path directory;
    private final Path copies;
    private final ServiceDefinition.Defaults defaults;
    private final DiscoveryClient discovery;
    private final FailingInstances failing;
    private final Executor background;

    /** By the names of their files. */
    @GuardedBy("this")
    private final Map<String, Definition> definitions = new TreeMap<>();

    /** During a scan, the instances that no file defines any more, by instance name. */
    @GuardedBy("this")
    private final Map<String, CheckedInstance> released = new HashMap<>();

    @GuardedBy("this")
    private Set<String> ignored = Set.of();

    @GuardedBy("this")
    private String lastFailure = "";

    @GuardedBy("this")
    private boolean isClosed;

    /** @param error why the text isn't in use; empty if it is */
    private record Definition(String text, String error, Optional<CheckedInstance> checked) {}

    /**
     * The state of one service definition.
     *
     * @param state {@code invalid}, {@code checking}, or the state of its registration
     * @param problem a human-readable description; empty if there is no problem
     */
    public record Status(String label, Optional<ServiceInstance> instance, String state, String problem) {
        /** Describes a registration. An error that isn't empty takes the place of its own problem. */
        public static Status of(String label, Registration registration, String error) {
            return new Status(
                    label,
                    Optional.of(registration.instance()),
                    registration.state().name().toLowerCase(Locale.ROOT),
                    error.isEmpty() ? registration.problem() : error);
        }
    }

    /**
     * Creates an instance that reads nothing until the first scan.
     *
     * @param copies the directory in which the last valid version of each file outlasts a restart
     * @param background deregisters instances, which blocks
     */
    public ServiceDefinitionDirectory(
            Path directory,
            Path copies,
            ServiceDefinition.Defaults defaults,
            DiscoveryClient discovery,
            FailingInstances failing,
            Executor background) {
        this.directory = directory;
        this.copies = copies;
        this.defaults = defaults;
        this.discovery = discovery;
        this.failing = failing;
        this.background = background;
    }

    /** Reads the files, and registers, changes and deregisters what differs. */
    public synchronized void scan() {
        if (isClosed) {
            return;
        }
        try {
            SortedMap<String, Path> files = files();
            // A renamed file finds its instance among the released instances.
            for (String gone : definitions.keySet().stream()
                    .filter(name -> !files.containsKey(name))
                    .toList()) {
                release(requireNonNull(definitions.remove(gone)).checked());
            }
            for (Map.Entry<String, Path> file : files.entrySet()) {
                read(file.getKey(), file.getValue());
            }
            released.forEach((name, checked) -> {
                LOG.log(Level.INFO, "deregistering {0}", name);
                checked.deregister(background);
            });
            released.clear();
            // A missing directory may be mounted later.
            if (Files.isDirectory(directory)) {
                deleteObsoleteCopies(files.keySet());
            }
            lastFailure = "";
        } catch (IOException | RuntimeException unreadable) {
            if (!lastFailure.equals(unreadable.toString())) {
                lastFailure = unreadable.toString();
                LOG.log(Level.WARNING, "cannot read {0}, so its services are unchanged: {1}", directory, lastFailure);
            }
        }
    }

    @GuardedBy("this")
    private SortedMap<String, Path> files() throws IOException {
        SortedMap<String, Path> files = new TreeMap<>();
        try (Stream<Path> all = Files.list(directory)) {
            all.forEach(file -> files.put(String.valueOf(file.getFileName()), file));
        } catch (NoSuchFileException missing) {
            // The directory is optional, but if it disappears, it may be in the middle of being replaced.
            if (!definitions.isEmpty()) {
                throw missing;
            }
        }
        Set<String> others = files.keySet().stream()
                .filter(FILE_NAME.asMatchPredicate().negate())
                .collect(Collectors.toSet());
        for (String name : others) {
            if (!name.startsWith(".") && !ignored.contains(name)) {
                LOG.log(Level.WARNING, "ignoring {0}: not a .yaml, .yml or .json file", directory.resolve(name));
            }
        }
        ignored = others;
        files.keySet().removeAll(others);
        return files;
    }

    @GuardedBy("this")
    private void release(Optional<CheckedInstance> checked) {
        if (checked.isPresent()) {
            released.put(checked.get().instanceName(), checked.get());
        }
    }

    /** An instance keeps its registration through changes of its definition, so that consumers see no gap. */
    @GuardedBy("this")
    private CheckedInstance apply(String fileName, ServiceDefinition next, Optional<CheckedInstance> before) {
        String instance = next.instanceName();
        definitions.forEach((other, definition) -> {
            if (!other.equals(fileName)
                    && definition.checked().map(CheckedInstance::instanceName).equals(Optional.of(instance))) {
                throw new IllegalArgumentException(
                        other + " already defines " + instance + "; set a different id in one of the two files");
            }
        });
        release(before);
        CheckedInstance checked = Objects.requireNonNullElseGet(
                released.remove(instance), () -> new CheckedInstance(next, discovery, failing));
        checked.apply(next);
        return checked;
    }

    @GuardedBy("this")
    private void read(String name, Path file) {
        Definition before = definitions.getOrDefault(name, new Definition("", "", Optional.empty()));
        String text = "";
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(MAX_DEFINITION_BYTES + 1);
            text = new String(bytes, UTF_8);
            if (bytes.length > MAX_DEFINITION_BYTES) {
                throw new IOException("the file is larger than " + MAX_DEFINITION_BYTES + " bytes");
            }
            if (!text.equals(before.text())
                    || !before.error().isEmpty()
                    || before.checked().isEmpty()) {
                ServiceDefinition next = ServiceDefinition.parse(text, labelOf(name), defaults);
                definitions.put(name, new Definition(text, "", Optional.of(apply(name, next, before.checked()))));
                LOG.log(Level.INFO, "registering {0}", file);
                saveCopy(name, bytes);
            }
        } catch (IOException | IllegalArgumentException | DiscoveryException invalid) {
            String error = invalid instanceof IOException ? invalid.toString() : String.valueOf(invalid.getMessage());
            Optional<CheckedInstance> checked = definitions.containsKey(name) ? before.checked() : applyCopy(name);
            definitions.put(name, new Definition(text, error, checked));
            if (!error.equals(before.error())) {
                String outcome =
                        checked.isPresent() ? "its last valid version remains in use" : "its service is not registered";
                LOG.log(Level.WARNING, "{0} cannot be used, so {1}: {2}", file, outcome, error);
            }
        }
    }

    private void saveCopy(String name, byte[] content) {
        try {
            PlatformFiles.createPrivateDirectories(copies);
            DurableFiles.replacePrivate(copies.resolve(name), out -> out.write(content));
        } catch (IOException unwritable) {
            LOG.log(Level.WARNING, "cannot save the last valid version of {0}: {1}", name, unwritable);
        }
    }

    @GuardedBy("this")
    private Optional<CheckedInstance> applyCopy(String name) {
        try {
            String text = new String(Files.readAllBytes(copies.resolve(name)), UTF_8);
            return Optional.of(apply(name, ServiceDefinition.parse(text, labelOf(name), defaults), Optional.empty()));
        } catch (IOException | IllegalArgumentException | DiscoveryException unusable) {
            return Optional.empty();
        }
    }

    private void deleteObsoleteCopies(Set<String> names) throws IOException {
        for (String copy : Objects.requireNonNullElse(copies.toFile().list(), new String[0])) {
            if (!names.contains(copy)) {
                Files.delete(copies.resolve(copy));
            }
        }
    }

    private static String labelOf(String fileName) {
        return fileName.substring(0, fileName.lastIndexOf('.'));
    }

    public synchronized List<Status> statuses() {
        List<Status> statuses = new ArrayList<>();
        definitions.forEach((name, definition) -> statuses.add(definition
                .checked()
                .map(checked -> checked.status(labelOf(name), definition.error()))
                .orElseGet(() -> new Status(labelOf(name), Optional.empty(), "invalid", definition.error()))));
        return statuses;
    }

    /** Stops the checks, but leaves the instances registered: they still run, and the agent may be back soon. */
    @Override
    public synchronized void close() {
        isClosed = true;
        definitions.values().forEach(definition -> definition.checked().ifPresent(CheckedInstance::stop));
    }

    /**
     * The registration of one instance, whose status follows its checks. Thread-safe.
     *
     * <p>It takes over the key of an earlier run of the agent. New checks don't know yet that the instance was healthy,
     * so their first bad result only counts if it lasts. Therefore neither a restart of the agent nor a changed
     * definition takes a healthy instance out of service.
     */
    private static final class CheckedInstance {

        private final DiscoveryClient discovery;
        private final FailingInstances failing;

        @GuardedBy("this")
        private ServiceDefinition definition;

        @GuardedBy("this")
        private Optional<HealthMonitor> monitor = Optional.empty();

        @GuardedBy("this")
        private @Nullable Registration registration;

        /** Increases whenever the checks are stopped, so that their late results are ignored. */
        @GuardedBy("this")
        private int generation;

        @GuardedBy("this")
        private boolean areChecksTrusted;

        CheckedInstance(ServiceDefinition definition, DiscoveryClient discovery, FailingInstances failing) {
            this.definition = definition;
            this.discovery = discovery;
            this.failing = failing;
        }

        synchronized String instanceName() {
            return definition.instanceName();
        }

        /** Starts the checks of a definition with the same instance name. The TTL of a registration can't change. */
        synchronized void apply(ServiceDefinition next) {
            stop();
            definition = next;
            areChecksTrusted = false;
            int current = generation;
            if (next.checks().isEmpty()) {
                publish(current, InstanceStatus.UP, "");
                return;
            }
            HealthMonitor started =
                    HealthMonitor.start(next.request().service(), FlapDampingOptions.defaults(), next.checks());
            monitor = Optional.of(started);
            started.publishTo((status, reason) -> publish(current, status, reason));
            long graceMillis = next.checks().stream()
                    .mapToLong(check -> check.interval().toMillis() * check.fall())
                    .max()
                    .orElseThrow();
            CompletableFuture.delayedExecutor(
                            Math.min(graceMillis, next.request().options().ttl().toMillis() / 3), TimeUnit.MILLISECONDS)
                    .execute(() -> trustChecks(current, started));
        }

        private synchronized void trustChecks(int checksGeneration, HealthMonitor checks) {
            if (checksGeneration == generation && !areChecksTrusted) {
                areChecksTrusted = true;
                HealthState state = checks.state();
                publish(generation, state.health().status(), state.reason());
            }
        }

        private synchronized void publish(int checksGeneration, InstanceStatus status, String reason) {
            if (checksGeneration != generation || (status != InstanceStatus.UP && !areChecksTrusted)) {
                return;
            }
            areChecksTrusted = true;
            RegistrationRequest request = definition.request();
            InstanceAttributes attributes = status == InstanceStatus.UP
                    ? request.attributes()
                    : request.attributes().with(InstanceAttributes.HEALTH, reason);
            if (registration == null || registration.instance().status() != status) {
                LOG.log(Level.INFO, "{0} is {1}", definition.instanceName(), status.text());
            }
            if (registration == null) {
                registration = discovery.register(request.withStatus(status).withAttributes(attributes));
            } else {
                update(registration, status, attributes);
            }
            failing.set(registration.instance(), reason);
        }

        @GuardedBy("this")
        private void update(Registration current, InstanceStatus status, InstanceAttributes attributes) {
            RegistrationRequest request = definition.request();
            ServiceInstance next = current.instance()
                    .withAddress(request.host().orElseThrow(), request.ports())
                    .withWeight(request.weight())
                    .withStatus(status)
                    .withAttributes(attributes);
            if (!next.equals(current.instance())) {
                current.update(before -> next);
            }
        }

        synchronized Status status(String label, String error) {
            Registration current = registration;
            return current == null
                    ? new Status(label, Optional.empty(), "checking", error)
                    : Status.of(label, current, error);
        }

        /** Stops the checks. The instance stays registered until its lease expires. */
        synchronized void stop() {
            generation++;
            monitor.ifPresent(HealthMonitor::close);
        }

        /**
         * Takes the instance out of service at once, and deregisters it in the background, which takes some seconds.
         */
        synchronized void deregister(Executor background) {
            stop();
            Registration current = registration;
            if (current != null) {
                failing.onDeregistered(current.instance());
                current.setStatus(InstanceStatus.DRAINING);
                background.execute(current::close);
            }
        }
    }
}
