package dev.pharos.benchmarks.discovery;

import dev.pharos.benchmarks.load.Options;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Measures service discovery with a running server: {@code DiscoveryMain --endpoint 127.0.0.1:2379 --only comings}. */
public final class DiscoveryMain {
    private static final List<String> NAMES =
            List.of("endpoint", "only", "instances", "followers", "rounds", "large", "deaths");

    private DiscoveryMain() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        PrintStream out = new PrintStream(new FileOutputStream(FileDescriptor.out), true, StandardCharsets.UTF_8);
        Options options = Options.read(List.of(arguments), NAMES);
        String endpoint = options.text("endpoint", "127.0.0.1:2379");
        if (options.chooses("only", "large")) {
            new LargeService(endpoint, out).measure((int) options.number("large", 100_000));
        }
        if (options.chooses("only", "deaths")) {
            new CrashDetectionLatency(endpoint, out).measure((int) options.number("deaths", 10));
        }
        if (options.chooses("only", "comings")) {
            new RegistrationLatency(endpoint, out)
                    .measure((int) options.number("instances", 1_000), (int) options.number("followers", 100), (int)
                            options.number("rounds", 100));
        }
    }
}
