package dev.pharos.haproxy.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import dev.pharos.client.Client;
import dev.pharos.client.ConnectionFlags;
import dev.pharos.haproxy.files.AtomicFileWriter;
import dev.pharos.haproxy.files.StateDirectory;
import dev.pharos.haproxy.render.TemplateRenderer;
import dev.pharos.haproxy.runtime.SyncTarget;
import dev.pharos.haproxy.sync.Synchronizer.SyncPipeline;
import dev.pharos.runtime.process.DynamicOptions;
import dev.pharos.wire.internal.DurableFiles;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of all commands. */
final class CommonOptions {

    @Mixin
    final DynamicOptions connection = connectionOptions();

    @ArgGroup(validate = false, heading = "%nRegistry options:%n")
    RegistryOptions registry = new RegistryOptions();

    @ArgGroup(validate = false, heading = "%nTemplate and file options:%n")
    FileOptions files = new FileOptions();

    @ArgGroup(validate = false, heading = "%nOptions for HAProxy, or another application that reads the files:%n")
    ProgramOptions program = new ProgramOptions();

    @Option(
            names = "--patience",
            paramLabel = "TIME",
            defaultValue = "30s",
            description = "how long check, explain, run --once and run --dry-run wait for the registry (default:"
                    + " ${DEFAULT-VALUE})")
    Duration timeout = Duration.ofSeconds(30);

    Client connect() {
        Client client = ConnectionFlags.of(connection.given(), System.getenv())
                .builder()
                .build();
        if (registry.clusterPort != null) {
            // HAProxy is the load balancer of the members, so it needs their own addresses.
            client.rpc().channel().bypassProxies();
        }
        return client;
    }

    TemplateRenderer renderer() {
        return files.renderer(statsSocket());
    }

    private String statsSocket() {
        return program.stats != null
                ? program.stats
                : files.socket("haproxy-stats.sock").toString();
    }

    /** The options that determine the content of the files, with absolute paths. */
    private record Rendering(
            List<String> templates,
            Map<String, String> set,
            List<String> rawServices,
            List<String> rawKeyPrefixes,
            String registryPrefix,
            @Nullable String clusterPort,
            String stats) {}

    void saveRendering(StateDirectory state) {
        List<String> templates = files.templates().stream()
                .map(template -> template.name() + ":" + template.target())
                .toList();
        Rendering rendering = new Rendering(
                templates,
                files.set,
                files.rawServices,
                files.rawKeyPrefixes,
                registry.registryPrefix,
                registry.clusterPort,
                statsSocket());
        try {
            DurableFiles.replacePrivate(
                    state.options(),
                    out -> out.write(new Gson().toJson(rendering).getBytes(UTF_8)));
        } catch (IOException unwritable) {
            System.getLogger(CommonOptions.class.getName())
                    .log(System.Logger.Level.WARNING, "cannot save the options for explain: {0}", unwritable);
        }
    }

    /** Takes the options that this command lacks from the last {@code run} with the same state. */
    void restoreRendering(Predicate<String> isMissing) throws IOException {
        AtomicFileWriter.read(files.state().options())
                .map(json -> new Gson().fromJson(json, Rendering.class))
                .ifPresent(saved -> {
                    if (isMissing.test("--template")) {
                        files.restoreTemplates(saved.templates());
                    }
                    files.set = isMissing.test("--set") ? saved.set() : files.set;
                    files.rawServices =
                            isMissing.test("--allow-raw-settings") ? saved.rawServices() : files.rawServices;
                    files.rawKeyPrefixes =
                            isMissing.test("--allow-raw-keys") ? saved.rawKeyPrefixes() : files.rawKeyPrefixes;
                    registry.registryPrefix =
                            isMissing.test("--registry-prefix") ? saved.registryPrefix() : registry.registryPrefix;
                    registry.clusterPort = registry.clusterPort == null ? saved.clusterPort() : registry.clusterPort;
                    program.stats = program.stats == null ? saved.stats() : program.stats;
                });
    }

    SyncPipeline pipeline(SyncTarget target) {
        return new SyncPipeline(renderer(), program.validator(), target, program.rateLimiter());
    }

    private static DynamicOptions connectionOptions() {
        DynamicOptions options = new DynamicOptions();
        ConnectionFlags.ALL.forEach(flag -> options.add(flag.name(), flag.label(), flag.description()));
        return options;
    }
}
