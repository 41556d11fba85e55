package dev.pharos.testkit.jvm;
import java.util.Objects;
import java.nio.file.Files;

import java.nio.file.Path;

/** The first words of a command that starts one of our programs in a test. */
public final class TestJvm {
    /** The {@code java} that runs the tests. */
    public static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();

    /** The options that the launch scripts use. */
    public static final String OPTIONS = "@" + findOptions(Path.of("").toAbsolutePath());

    private TestJvm() {}

/** Tests run in the folder of their module, below the top folder. */
private static Path findOptions(Path folder) {
  Path file = folder.resolve("bin/libexec/jvm.options");
  return Files.exists(file) ? file : findOptions(Objects.requireNonNull(folder.getParent(), "no bin/libexec/jvm.options above this folder"));
}
}
