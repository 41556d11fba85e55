package dev.pharos.dist;

import com.google.cloud.tools.jib.api.CacheDirectoryCreationException;
import com.google.cloud.tools.jib.api.Containerizer;
import com.google.cloud.tools.jib.api.InvalidImageReferenceException;
import com.google.cloud.tools.jib.api.Jib;
import com.google.cloud.tools.jib.api.RegistryException;
import com.google.cloud.tools.jib.api.TarImage;
import com.google.cloud.tools.jib.api.buildplan.AbsoluteUnixPath;
import com.google.cloud.tools.jib.api.buildplan.FileEntriesLayer;
import com.google.cloud.tools.jib.api.buildplan.FilePermissions;
import com.google.cloud.tools.jib.api.buildplan.Port;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;

/** Writes the container image as a file, without Docker and without a base image. */
public final class ImageWriter {
    /** The same as in Bitnami's image, so that its volumes stay writable. */
    private static final String USER = "1001:1001";

    private static final String DATA = "/var/lib/pharos";

    private ImageWriter() {}

    /** Takes the directory with the staged files, the version, and the time of all files. */
    public static void main(String[] arguments)
            throws IOException, InterruptedException, InvalidImageReferenceException, RegistryException,
                    CacheDirectoryCreationException, ExecutionException {
        Path target = Path.of(arguments[0]);
        String version = arguments[1];
        Instant time = Instant.parse(arguments[2]);
        TarImage image =
                TarImage.at(target.resolve("pharos-" + version + "-image.tar")).named("pharos:" + version);
        Jib.fromScratch()
                .addFileEntriesLayer(layer(target.resolve("system"), "/", time))
                .addFileEntriesLayer(layer(target.resolve("linux"), "/opt/pharos", time))
                .setEntrypoint("/entrypoint")
                .addEnvironmentVariable("PATH", "/opt/pharos/bin:/usr/local/bin:/usr/bin:/bin")
                .setUser(USER)
                .setWorkingDirectory(AbsoluteUnixPath.get(DATA))
                .addVolume(AbsoluteUnixPath.get(DATA))
                .setExposedPorts(Port.tcp(2379), Port.tcp(2380))
                .addLabel("org.opencontainers.image.title", "Pharos")
                .addLabel("org.opencontainers.image.version", version)
                .setCreationTime(time)
                .containerize(Containerizer.to(image)
                        .setOfflineMode(true)
                        .setBaseImageLayersCache(target.resolve("image-cache"))
                        .setApplicationLayersCache(target.resolve("image-cache")));
    }

    private static FileEntriesLayer layer(Path directory, String destination, Instant time) throws IOException {
        FileEntriesLayer.Builder layer = FileEntriesLayer.builder();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.skip(1).toList()) {
                AbsoluteUnixPath path = AbsoluteUnixPath.get(destination).resolve(directory.relativize(file));
                boolean isWritable = Set.of(DATA, "/tmp").contains(path.toString());
                String mode = isWritable ? "775" : Files.isExecutable(file) ? "755" : "644";
                // Group 0 is the group of the arbitrary user IDs that OpenShift assigns.
                layer.addEntry(file, path, FilePermissions.fromOctalString(mode), time, isWritable ? "1001:0" : "0:0");
            }
        }
        return layer.build();
    }
}
