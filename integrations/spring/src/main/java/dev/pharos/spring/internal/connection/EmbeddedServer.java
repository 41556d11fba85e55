package dev.pharos.spring.internal.connection;

import dev.pharos.test.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.core.log.LogMessage;
import org.springframework.util.FileSystemUtils;
import org.springframework.util.StringUtils;

/** A cluster of one member inside the application. Only this class needs the server on the class path. */
public record EmbeddedServer(
        LocalCluster cluster, String url, @Nullable Path temporaryDirectory) implements AutoCloseable {
    private static final Log LOG = LogFactory.getLog(EmbeddedServer.class);

    /** Starts the server, and blocks until it is ready. */
    static EmbeddedServer start(PharosProperties.Embedded properties) {
        Path temporary = null;
        try {
            Path directory;
            if (StringUtils.hasText(properties.dataDir())) {
                directory = Path.of(properties.dataDir());
            } else {
                temporary = Files.createTempDirectory("pharos-embedded");
                directory = temporary;
            }
            String fixedUrl = "http://127.0.0.1:" + properties.port();
            LocalCluster cluster = properties.port() == 0
                    ? LocalCluster.start(directory)
                    : LocalCluster.start(
                            directory, "--listen-client-urls=" + fixedUrl, "--advertise-client-urls=" + fixedUrl);
            String url = properties.port() == 0 ? cluster.clientUrl() : fixedUrl;
            return new EmbeddedServer(cluster, url, temporary);
        } catch (IOException | InterruptedException | RuntimeException failure) {
            delete(temporary);
            if (failure instanceof InterruptedException) {
                Thread.currentThread().interrupt();
            }
            throw new PharosStartupException(
                    "The embedded Pharos server failed to start: " + failure.getMessage(),
                    "If a server is already running, set pharos.embedded.enabled=false to use it. Otherwise, choose"
                            + " a different pharos.embedded.port or pharos.embedded.data-dir.",
                    failure);
        }
    }

    @Override
    public void close() {
        try {
            cluster.close();
        } finally {
            delete(temporaryDirectory);
        }
    }

    private static void delete(@Nullable Path directory) {
        try {
            FileSystemUtils.deleteRecursively(directory);
        } catch (IOException failure) {
            LOG.warn(LogMessage.format("Cannot delete %s: %s", directory, failure));
        }
    }
}
