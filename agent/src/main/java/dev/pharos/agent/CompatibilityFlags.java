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
            description = "address for Consul's API, such as 127.0.0.1:8500; with https://, it uses --cert-file")
    String consulAddress = "off";

    @Option(
            names = "--eureka-addr",
            paramLabel = "HOST:PORT",
            description = "address for Eureka's API, such as :8761; also with https://")
    String eurekaAddress = "off";

    @Option(
            names = "--default-token-file",
            paramLabel = "FILE",
            description = "has NAME:PASSWORD of the user that stands for callers of these APIs who name none")
    @Nullable
    Path defaultTokenFile;

    @Option(
            names = "--allow-check-hosts",
            paramLabel = "HOST[:PORT]",
            split = ",",
            description = "hosts that Consul's checks may call with any request; * for all hosts, and for redirects. By"
                    + " default, a check may only read from the address of its instance")
    @Nullable
    List<String> checkHosts;

    CheckPolicy checkPolicy() {
        return CheckPolicy.parse(checkHosts == null ? List.of() : checkHosts);
    }

    boolean isOn() {
        return !consulAddress.equals("off") || !eurekaAddress.equals("off");
    }

    /** Returns an empty text if there is none. */
    String defaultToken() throws IOException {
        if (defaultTokenFile == null) {
            return "";
        }
        String token;
        try {
            token = Files.readString(defaultTokenFile).lines().findFirst().orElse("");
        } catch (IOException unreadable) {
            throw new IOException(
                    "can't read the --default-token-file " + defaultTokenFile
                            + "; check that it exists, and its permissions",
                    unreadable);
        }
        if (token.indexOf(':') < 1) {
            throw new IOException("the first line of " + defaultTokenFile + " must be NAME:PASSWORD of a user");
        }
        return token;
    }
}
