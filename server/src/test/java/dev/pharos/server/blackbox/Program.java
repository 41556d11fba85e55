package dev.pharos.server.blackbox;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs a program and waits until it ends. */
public final class Program {
    private static final int TIMEOUT_SECONDS = 90;

    private Program() {}

    public record Result(int exit, String out, String err) {}

    /**
     * Runs a program without input.
     *
     * @param folder where the output is stored
     */
    public static Result run(Path folder, String... command) throws IOException, InterruptedException {
        return runWithInput(folder, "", command);
    }

    static Result runWithInput(Path folder, String input, String... command) throws IOException, InterruptedException {
        Path place = Files.createTempDirectory(folder, "run");
        Path in = Files.writeString(place.resolve("in"), input);
        ProcessBuilder builder = new ProcessBuilder(List.of(command))
                .redirectInput(in.toFile())
                .redirectOutput(place.resolve("out").toFile())
                .redirectError(place.resolve("err").toFile());
        builder.environment().put("ETCDCTL_API", "3");
        // Some installed protobuf packages don't match each other unless the pure Python implementation is used.
        builder.environment().put("PROTOCOL_BUFFERS_PYTHON_IMPLEMENTATION", "python");
        Process process = builder.start();
        try {
            boolean ended = process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS);
            assertThat(ended).as("%s ends", List.of(command)).isTrue();
            return new Result(process.exitValue(), text(place.resolve("out")), text(place.resolve("err")));
        } finally {
            process.destroyForcibly();
        }
    }

    private static String text(Path file) throws IOException {
        return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
    }
}
