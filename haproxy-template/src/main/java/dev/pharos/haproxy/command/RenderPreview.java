package dev.pharos.haproxy.command;

import dev.pharos.client.Client;
import dev.pharos.haproxy.registry.LiveRegistrySource;
import dev.pharos.haproxy.registry.RegistryCacheFiles;
import dev.pharos.haproxy.registry.RegistrySnapshot;
import dev.pharos.haproxy.render.RenderResult;
import dev.pharos.haproxy.render.TemplateRenderer;
import dev.pharos.haproxy.sync.Debouncer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;

/**
 * Renders the files from the current registry without changing anything, for commands such as {@code check}. It works
 * on a copy of the cached registry state.
 */
final class RenderPreview implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(RenderPreview.class.getName());

    private final RegistryCacheFiles cacheFiles;
    private final Client client;
    private final Debouncer debouncer = new Debouncer(Duration.ofMillis(50), Duration.ofMillis(500));
    private final LiveRegistrySource registry;
    private final TemplateRenderer renderer;

    /** A snapshot and the files from it. */
    record Preview(RegistrySnapshot snapshot, RenderResult renderResult) {}

    RenderPreview(CommonOptions options) throws IOException {
        this.cacheFiles = options.files.cacheFiles().duplicate(Files.createTempDirectory("haproxy-template"));
        this.client = options.connect();
        this.registry = new LiveRegistrySource(client, options.registry.source(cacheFiles), debouncer::signal);
        this.renderer = options.renderer();
    }

    /**
     * Waits until all data for the templates has been loaded, and renders the files.
     *
     * @throws IllegalStateException if the registry doesn't respond before the timeout
     */
    Preview render(Duration timeout) throws InterruptedException {
        long end = System.nanoTime() + timeout.toNanos();
        while (System.nanoTime() < end) {
            if (registry.isKnown()) {
                RegistrySnapshot snapshot = registry.snapshot();
                RenderResult renderResult = renderer.render(snapshot);
                if (renderResult.isComplete()) {
                    if (!registry.catalog().isReady()) {
                        LOG.log(Level.WARNING, "the registry has not responded; using the saved copy instead");
                    }
                    return new Preview(snapshot, renderResult);
                }
                registry.follow(renderResult.wanted());
            }
            debouncer.await(Duration.ofMillis(200));
        }
        throw new IllegalStateException(registry.unavailableReason()
                .orElse("the data for the templates was not loaded within " + timeout.toSeconds()
                        + " seconds; increase --patience to wait longer"));
    }

    LiveRegistrySource registry() {
        return registry;
    }

    TemplateRenderer renderer() {
        return renderer;
    }

    @Override
    public void close() {
        registry.close();
        client.close();
        try (Stream<Path> files = Files.list(cacheFiles.directory())) {
            for (Path file : files.toList()) {
                Files.deleteIfExists(file);
            }
            Files.deleteIfExists(cacheFiles.directory());
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
