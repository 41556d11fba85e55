package dev.pharos.testkit.jvm;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A class archive (CDS) of our programs, as their launchers make one. It halves the processor time of a start, and
 * tests start hundreds of servers, agents and commands. All test JVMs of a module share it, in
 * {@code target/class-archive}.
 */
final class CdsArchive {
    /** The options of a JVM for the archive and for its class path. */
    static final List<String> OPTIONS = prepare();

    private CdsArchive() {}

    private static List<String> prepare() {
        try {
            // A directory with a faulty class may precede the class path, to verify that a test finds the bug.
            String classPath = System.getProperty("pharos.chaos.classes", "")
                    + File.pathSeparator
                    + System.getProperty("java.class.path");
            List<Path> entries = Stream.of(classPath.split(File.pathSeparator, -1))
                    .filter(entry -> !entry.isEmpty())
                    .map(Path::of)
                    .filter(entry -> Files.exists(entry) && !entry.endsWith("test-classes"))
                    .toList();
            Path root =
                    Files.createDirectories(Path.of("target", "class-archive").toAbsolutePath());
            try (FileChannel lock =
                    FileChannel.open(root.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
                lock.lock();
                return prepare(entries, root);
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(interrupted);
        }
    }

    private static List<String> prepare(List<Path> entries, Path root) throws IOException, InterruptedException {
        Path archive = root.resolve("programs.jsa");
        Path stamp = root.resolve("stamp");
        String state = describe(entries);
        boolean isCurrent = Files.exists(stamp) && Files.readString(stamp).equals(state);
        List<String> jars = new ArrayList<>();
        for (Path entry : entries) {
            // Only the classes of jars can be archived.
            Path jar = Files.isDirectory(entry) ? root.resolve(jars.size() + ".jar") : entry;
            if (!isCurrent && !jar.equals(entry)) {
                run(
                        List.of(
                                Path.of(TestJvm.JAVA).resolveSibling("jar").toString(),
                                "-c0Mf",
                                jar.toString(),
                                "-C",
                                entry.toString(),
                                "."),
                        root);
            }
            jars.add(jar.toString());
        }
        String classPath = String.join(File.pathSeparator, jars);
        if (!isCurrent) {
            Files.deleteIfExists(archive);
            List<String> training =
                    TestJvm.start("-XX:ArchiveClassesAtExit=" + archive, "-cp", classPath, Training.class.getName());
            training.add(Files.createTempDirectory(root, "training").toString());
            try {
                run(training, root);
            } catch (IOException failure) {
                // The training run has a deadline, which a busy machine can miss. A JVM ignores a missing archive.
                System.getLogger(CdsArchive.class.getName())
                        .log(System.Logger.Level.WARNING, "starting the programs without a class archive", failure);
                Files.deleteIfExists(archive);
            }
            Files.writeString(stamp, state);
        }
        return List.of("-XX:SharedArchiveFile=" + archive, "-Xlog:cds*=off:stderr", "-cp", classPath);
    }

    /** Returns a text that changes with the JDK and with any class. */
    private static String describe(List<Path> entries) throws IOException {
        StringBuilder state = new StringBuilder(TestJvm.JAVA);
        for (Path entry : entries) {
            try (Stream<Path> files = Files.walk(entry)) {
                state.append('\n')
                        .append(entry)
                        .append(' ')
                        .append(files.mapToLong(file -> file.toFile().lastModified())
                                .max()
                                .orElse(0));
            }
        }
        return state.toString();
    }

    private static void run(List<String> command, Path root) throws IOException, InterruptedException {
        Path log = root.resolve("log");
        if (new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start()
                        .waitFor()
                != 0) {
            throw new IOException("cannot make the class archive: " + Files.readString(log));
        }
    }

    /** Runs the training of each program that is on the class path. The server's comes last, because it exits. */
    static final class Training {
        private static final List<String> RUNS = List.of(
                "dev.pharos.cli.training.PharosTrainingRun",
                "dev.pharos.cli.training.EtcdctlTrainingRun",
                "dev.pharos.server.process.training.ServerTrainingRun");

        private Training() {}

        public static void main(String[] arguments) throws ReflectiveOperationException {
            for (String run : RUNS) {
                if (ClassLoader.getSystemResource(run.replace('.', '/') + ".class") != null) {
                    Class.forName(run).getMethod("main", String[].class).invoke(null, (Object) arguments);
                }
            }
        }
    }
}
