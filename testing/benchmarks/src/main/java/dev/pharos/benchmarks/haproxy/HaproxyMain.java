package dev.pharos.benchmarks.haproxy;

import dev.pharos.benchmarks.load.Options;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Measures the HAProxy generator. {@code shift} and {@code scale} need a running registry. */
public final class HaproxyMain {
    private static final List<String> NAMES =
            List.of("only", "services", "instances", "rounds", "events", "endpoint", "tool", "check", "work");

    private HaproxyMain() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        PrintStream out = new PrintStream(new FileOutputStream(FileDescriptor.out), true, StandardCharsets.UTF_8);
        Options options = Options.read(List.of(arguments), NAMES);
        Path work = Files.createDirectories(Path.of(options.text("work", "testing/benchmarks/target/haproxy"))
                .toAbsolutePath());
        if (options.chooses("only", "large")) {
            new LargeConfig(work, options.text("check", "haproxy -c -f {file}"), out)
                    .measure((int) options.number("services", 2_000), (int) options.number("instances", 10));
        }
        if (!options.chooses("only", "shift") && !options.chooses("only", "scale")) {
            return;
        }
        String endpoint = options.text("endpoint", "http://127.0.0.1:2379");
        try (TemplateProcess process =
                TemplateProcess.start(options.text("tool", "bin/haproxy-template"), work, endpoint)) {
            if (options.chooses("only", "shift")) {
                new InstanceReplacement(endpoint, process, out).measure((int) options.number("rounds", 300));
            }
            if (options.chooses("only", "scale")) {
                new ScalingLoad(endpoint, process, out).measure((int) options.number("events", 100));
            }
        }
    }
}
