package dev.pharos.testkit.selection;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.opentest4j.TestAbortedException;

/**
 * The only way to skip a test while it runs. On a developer's machine, a test is skipped if a program or a permission
 * is missing. In CI, the same test fails, because a test that silently stops running protects nothing.
 */
public final class Prerequisites {
    /** Debian installs servers here, and leaves the directory out of an ordinary user's search path. */
    private static final String SERVER_PROGRAMS = "/usr/sbin";

    private static final boolean IS_LINUX = "Linux".equals(System.getProperty("os.name"));

    private Prerequisites() {}

    /**
     * Requires something that can be installed or granted. If it is missing, the test is skipped, or fails if the
     * environment variable {@code CI} is {@code true} on Linux.
     *
     * @param what completes the sentence "This test needs ..."
     */
    public static void require(boolean isPresent, String what) {
        if (isPresent) {
            return;
        }
        String message = "This test needs " + what + ".";
        if (Boolean.parseBoolean(System.getenv("CI")) && IS_LINUX) {
            throw new AssertionError(message + " With CI=true, it can't be skipped; add what it needs to .ci/tools.");
        }
        throw new TestAbortedException(message);
    }

    /**
     * Returns the location of a program that the test {@linkplain #require requires}.
     *
     * @param name an absolute path, or a name to look up in {@code PATH}
     */
    public static Path program(String name) {
        Optional<Path> program = Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
                .map(Path::of)
                .map(directory -> directory.resolve(name))
                .filter(Files::isExecutable)
                .findFirst()
                .or(() -> Optional.of(Path.of(SERVER_PROGRAMS).resolve(name)).filter(Files::isExecutable));
        require(program.isPresent(), "the program " + name);
        return program.orElseThrow();
    }

    /**
     * Returns a command that runs a program as root of a new network namespace without addresses. The program is ended
     * after two minutes.
     */
    public static List<String> withoutNetwork(List<String> program, String... arguments)
            throws IOException, InterruptedException {
        List<String> command =
                new ArrayList<>(List.of(program("unshare").toString(), "--map-root-user", "--net", "timeout", "120"));
        List<String> trial = Stream.concat(command.stream(), Stream.of("true")).toList();
        require(new ProcessBuilder(trial).start().waitFor() == 0, "the permission to create a network namespace");
        command.addAll(program);
        command.addAll(List.of(arguments));
        return command;
    }

    /**
     * Skips a test on other systems than Linux. A whole test class declares that with {@code @EnabledOnOs} instead.
     *
     * @param what completes the sentence "This test needs Linux for ..."
     */
    public static void linux(String what) {
        appliesOnlyIf(IS_LINUX, "This test needs Linux for " + what + ".");
    }

    /**
     * Skips a test that has no meaning on this platform or with this version of etcd, also in CI.
     *
     * @param reason a sentence that says why the test does not apply
     */
    public static void appliesOnlyIf(boolean applies, String reason) {
        if (!applies) {
            throw new TestAbortedException("Not applicable: " + reason);
        }
    }
}
