package dev.pharos.testkit.jvm;

import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** The first words of a command that starts one of our programs in a test. */
public final class TestJvm {
    /** The {@code java} that runs the tests. */
    public static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();

    /** The options that the launch scripts use. */
    public static final String OPTIONS = "@" + findOptions(Path.of("").toAbsolutePath());

    /** From JDK 24 on, a JVM without these options warns about Protobuf and Netty. */
    public static final List<String> NO_WARNINGS = Runtime.version().feature() < 24
            ? List.of()
            : List.of("--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow");

    /** The root POM tunes most test JVMs for a short life. Their child processes follow them. */
    private static final List<String> TUNING = ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
            .filter(option -> option.matches("-XX:.?(TieredStopAtLevel|BytecodeVerificationRemote).*"))
            .toList();

    private TestJvm() {}

    /**
     * Returns the command that runs a class of this test's class path. It uses the same compilers as the test.
     *
     * @param options further options of the JVM; the last one of a kind wins
     */
    public static List<String> command(String mainClass, String... options) {
        List<String> command = start(options);
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), mainClass));
        return command;
    }

    /** Like {@link #command}, for a program of the product. It starts faster, but lacks the classes of the tests. */
    public static List<String> program(String mainClass, String... options) {
        List<String> command = start(options);
        command.addAll(CdsArchive.OPTIONS);
        command.add(mainClass);
        return command;
    }

    /** Like {@link #program}, quoted for a shell. */
    public static String shellCommand(String mainClass) {
        return "'" + String.join("' '", program(mainClass)) + "'";
    }

    /** Like {@link #program}, for the server. */
    public static List<String> server(String... options) {
        return program("dev.pharos.server.ServerMain", options);
    }

    static List<String> start(String... options) {
        List<String> command =
                new ArrayList<>(List.of(JAVA, OPTIONS, "-XX:+UseSerialGC", "-XX:+UnlockDiagnosticVMOptions"));
        command.addAll(TUNING);
        command.add("-Djava.library.path=" + NativeFolder.path());
        command.addAll(NO_WARNINGS);
        command.addAll(List.of(options));
        return command;
    }

    /** Tests run in the folder of their module, below the top folder. */
    private static Path findOptions(Path folder) {
        Path file = folder.resolve("bin/libexec/jvm.options");
        return Files.exists(file)
                ? file
                : findOptions(
                        Objects.requireNonNull(folder.getParent(), "no bin/libexec/jvm.options above this folder"));
    }
}
