package dev.pharos.testkit.jvm;

import java.nio.file.Path;

/** The first words of a command that starts one of our programs in a test. */
public final class TestJvm {
    /** The {@code java} that runs the tests. */
    public static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();

    /** The options that the launch scripts use. Tests run in the folder of their module. */
    public static final String OPTIONS =
            "@" + Path.of("../bin/jvm.options").toAbsolutePath().normalize();

    private TestJvm() {}
}
