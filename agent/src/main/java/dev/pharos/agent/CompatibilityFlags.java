package dev.pharos.agent;

import dev.pharos.agent.compat.consul.CheckPolicy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The flags of Consul's and Eureka's API. */
final class CompatibilityFlags {
    @Option(
            names = "--consul-addr",
            paramLabel = "HOST:PORT",
            description =
                    "address for the Consul API, such as 127.0.0.1:8500; prefix https:// for TLS with --cert-file")
    String consulAddress = "off";

    @Option(
            names = "--eureka-addr",
            paramLabel = "HOST:PORT",
            description = "address for the Eureka API, such as :8761; prefix https:// for TLS with --cert-file")
    String eurekaAddress = "off";

    @Option(
            names = "--default-token-file",
            paramLabel = "FILE",
            description = "file with NAME:PASSWORD of the user for Consul and Eureka requests without credentials")
    @Nullable
    Path defaultTokenFile;

    @Option(
            names = "--state-key-file",
            paramLabel = "FILE",
            description = "key that encrypts the saved Consul registrations (default: DATA-DIR/state.key)")
    @Nullable
    Path stateKeyFile;

    @Option(
            names = "--allow-check-hosts",
            paramLabel = "HOST[:PORT]",
            split = ",",
            description = "hosts to which Consul health checks may send any request; * allows all hosts and redirects."
                    + " By default, a check may only read from the address of its instance")
    @Nullable
    List<String> checkHosts;

    CheckPolicy checkPolicy() {
        return CheckPolicy.parse(checkHosts == null ? List.of() : checkHosts);
    }

    boolean isOn() {
        return !consulAddress.equals("off") || !eurekaAddress.equals("off");
    }

    /** Returns an empty string if no token file is configured. */
    String defaultToken() throws IOException {
        if (defaultTokenFile == null) {
            return "";
        }
        String token;
        try {
            token = Files.readString(defaultTokenFile).lines().findFirst().orElse("");
        } catch (IOException unreadable) {
            throw new IOException(
                    "cannot read the --default-token-file " + defaultTokenFile
                            + "; check that the file exists and is readable",
                    unreadable);
        }
        if (token.indexOf(':') < 1) {
            throw new IOException("the first line of " + defaultTokenFile + " must be NAME:PASSWORD of a user");
        }
        return token;
    }
}
