package dev.pharos.haproxy.command;

import dev.pharos.client.Client;
import dev.pharos.client.ClientBuilder;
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
    private static final Duration SYNC_MEMBERS = Duration.ofSeconds(30);

    @Mixin
    final DynamicOptions connection = connectionOptions();

    @ArgGroup(validate = false, heading = "%nThe registry:%n")
    RegistryOptions registry = new RegistryOptions();

    @ArgGroup(validate = false, heading = "%nThe files:%n")
    FileOptions files = new FileOptions();

    @ArgGroup(validate = false, heading = "%nThe program that uses them:%n")
    ProgramOptions program = new ProgramOptions();

    @Option(
            names = "--patience",
            paramLabel = "TIME",
            defaultValue = "30s",
            description = "for so long a command that looks once waits for the registry (${DEFAULT-VALUE})")
    Duration timeout = Duration.ofSeconds(30);

    Client connect() {
        ClientBuilder builder =
                ConnectionFlags.of(connection.given(), System.getenv()).builder();
        return (registry.clusterPort == null ? builder : builder.autoSyncInterval(SYNC_MEMBERS)).build();
    }

    TemplateRenderer renderer() {
        return files.renderer(
                program.stats != null
                        ? program.stats
                        : files.socket("haproxy-stats.sock").toString());
    }

    SyncPipeline delivery(SyncTarget target) {
        return new SyncPipeline(renderer(), program.validator(), target, program.budget());
    }

    private static DynamicOptions connectionOptions() {
        DynamicOptions options = new DynamicOptions();
        ConnectionFlags.ALL.forEach(flag -> options.add(flag.name(), flag.label(), flag.description()));
        return options;
    }
}
