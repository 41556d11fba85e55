package dev.pharos.dist;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.testkit.selection.Prerequisites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** The files that the build has made, and what the tests need to run them. */
final class Packages {
    static final String VERSION = System.getProperty("pharos.version");
    static final Path SCRIPTS = Path.of("src/test/resources").toAbsolutePath();

    private Packages() {}

    static Path file(String suffix) {
        Path file = Path.of("target", "pharos-" + VERSION + suffix).toAbsolutePath();
        Prerequisites.appliesOnlyIf(
                Files.exists(file) || System.getProperty("os.arch").equals("amd64"),
                "This package is built only on x86-64.");
        return file;
    }

    static void requireNamespaces() throws IOException, InterruptedException {
        Process unshare =
                new ProcessBuilder("sh", "-c", "unshare --mount --net --pid --fork --mount-proc true").start();
        Prerequisites.require(unshare.waitFor() == 0, "permission to create namespaces");
    }

    /** Returns the output of a command, which must succeed. */
    static String run(ProcessBuilder command) throws IOException, InterruptedException {
        Path output = Files.createTempFile("output", "");
        Process process = command.redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            boolean hasEnded = process.waitFor(5, TimeUnit.MINUTES);
            assertThat(hasEnded && process.exitValue() == 0)
                    .as("%s%n%s", command.command(), Files.readString(output))
                    .isTrue();
            return Files.readString(output);
        } finally {
            process.destroyForcibly();
            Files.delete(output);
        }
    }

    static String run(String... command) throws IOException, InterruptedException {
        return run(new ProcessBuilder(command));
    }

    /** Parses YAML or JSON. */
    static List<Object> parse(String documents) {
        List<Object> parsed = new ArrayList<>();
        new Load(LoadSettings.builder().build()).loadAllFromString(documents).forEach(parsed::add);
        return parsed;
    }

    /** Follows keys and indexes; null if one is missing. */
    static Object at(Object tree, Object... path) {
        Object node = tree;
        for (Object step : path) {
            node = node instanceof List<?> list
                    ? list.get((Integer) step)
                    : node instanceof Map<?, ?> map ? map.get(step) : null;
        }
        return node;
    }

    static List<?> listAt(Object tree, Object... path) {
        return at(tree, path) instanceof List<?> list ? list : List.of();
    }

    /** Unpacks the layers of the image into the folder root, and returns the image's configuration. */
    static Object unpackImage(Path folder) throws IOException, InterruptedException {
        Path root = Files.createDirectory(folder.resolve("root"));
        run("tar", "-C", folder.toString(), "-xf", file("-image.tar").toString());
        Object manifest = at(parse(Files.readString(folder.resolve("manifest.json"))), 0, 0);
        for (Object layer : listAt(manifest, "Layers")) {
            run(
                    "tar",
                    "-C",
                    root.toString(),
                    "-xzf",
                    folder.resolve((String) layer).toString());
        }
        return at(parse(Files.readString(folder.resolve((String) at(manifest, "Config")))), 0, "config");
    }

    static String searchPath(Object imageConfig) {
        return ((String) at(imageConfig, "Env", 0)).replace("PATH=", "");
    }
}
