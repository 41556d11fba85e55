package dev.pharos.haproxy.command;

import dev.pharos.client.Client;
import dev.pharos.client.ConnectionFlags;
import dev.pharos.haproxy.render.TemplateRenderer;
import dev.pharos.haproxy.runtime.SyncTarget;
import dev.pharos.haproxy.sync.Synchronizer.SyncPipeline;
import dev.pharos.runtime.process.DynamicOptions;
import java.time.Duration;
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
        return files.renderer(
                program.stats != null
                        ? program.stats
                        : files.socket("haproxy-stats.sock").toString());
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
