package dev.pharos.haproxy.command;

import dev.pharos.client.Client;
import dev.pharos.client.ClientBuilder;
import dev.pharos.discovery.catalog.SelfPreservationOptions;
import dev.pharos.discovery.model.DiscoveryKeys;
import dev.pharos.haproxy.registry.RegistryCacheFiles;
import dev.pharos.haproxy.registry.RegistryClusterService;
import dev.pharos.haproxy.registry.RegistrySourceOptions;
import dev.pharos.haproxy.registry.RetentionOptions;
import dev.pharos.haproxy.registry.RetentionOptions.BelowMinimum;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options for the connection to the registry, and for the protection against lost instances. */
final class RegistryOptions {
    private static final Duration SYNC_MEMBERS = Duration.ofSeconds(30);

    @Option(
            names = "--endpoints",
            split = ",",
            paramLabel = "URL",
            defaultValue = "${env:ETCDCTL_ENDPOINTS:-127.0.0.1:2379}",
            description = "members of the cluster that is the registry (${DEFAULT-VALUE})")
    List<String> endpoints = List.of();

    @Option(names = "--user", paramLabel = "NAME[:PASSWORD]", description = "user that logs in; or ETCDCTL_USER")
    String user = "";

    @Option(names = "--password", paramLabel = "PASSWORD", description = "password of the user; or ETCDCTL_PASSWORD")
    String password = "";

    @Option(
            names = "--password-file",
            paramLabel = "FILE",
            description = "file with the password, read at each login; or ETCDCTL_PASSWORD_FILE")
    String passwordFile = "";

    @Option(
            names = "--auth-jwt-token",
            paramLabel = "TOKEN",
            description = "auth token instead of a user; or ETCDCTL_AUTH_JWT_TOKEN")
    String token = "";

    @Option(names = "--token-file", paramLabel = "FILE", description = "file with an auth token; or ETCDCTL_TOKEN_FILE")
    String tokenFile = "";

    @Option(
            names = "--cacert",
            paramLabel = "FILE",
            description = "CA certificates of the members, as PEM; or ETCDCTL_CACERT")
    String caCertificates = "";

    @Option(names = "--cert", paramLabel = "FILE", description = "certificate of this program; or ETCDCTL_CERT")
    String certificate = "";

    @Option(names = "--key", paramLabel = "FILE", description = "key of that certificate; or ETCDCTL_KEY")
    String key = "";

    @Option(
            names = "--services",
            paramLabel = "FOLDER",
            defaultValue = "discovery",
            description = "where services lie in the registry (${DEFAULT-VALUE})")
    String folder = "discovery";

    @Option(
            names = "--cluster",
            paramLabel = "PORT",
            description = "also serve the members of the registry's own cluster at this port")
    @Nullable
    String clusterPort;

    @Option(
            names = "--minimum",
            paramLabel = "NUMBER",
            defaultValue = "1",
            description = "lost instances of a service are kept if fewer would remain (${DEFAULT-VALUE})")
    int minimum = 1;

    @Option(names = "--empty", paramLabel = "keep|drop", defaultValue = "keep", description = "drop: not even then")
    BelowMinimum belowMinimum = BelowMinimum.KEEP;

    @Option(
            names = "--max-loss",
            paramLabel = "SHARE",
            defaultValue = "0.5",
            description = "if more of a service vanish within half a minute, they are kept, too (${DEFAULT-VALUE})")
    double maxLoss = 0.5;

    Client connect() {
        Map<String, String> flags = Map.of(
                "ETCDCTL_ENDPOINTS",
                String.join(",", endpoints),
                "ETCDCTL_USER",
                user,
                "ETCDCTL_PASSWORD",
                password,
                "ETCDCTL_PASSWORD_FILE",
                passwordFile,
                "ETCDCTL_AUTH_JWT_TOKEN",
                token,
                "ETCDCTL_TOKEN_FILE",
                tokenFile,
                "ETCDCTL_CACERT",
                caCertificates,
                "ETCDCTL_CERT",
                certificate,
                "ETCDCTL_KEY",
                key);
        Map<String, String> settings = new HashMap<>(System.getenv());
        flags.forEach((variable, value) -> settings.merge(variable, value, (old, flag) -> flag.isEmpty() ? old : flag));
        ClientBuilder builder = Client.builder().environment(settings);
        if (clusterPort != null) {
            builder.autoSyncInterval(SYNC_MEMBERS);
        }
        return builder.build();
    }

    RegistrySourceOptions source(RegistryCacheFiles cacheFiles) {
        SelfPreservationOptions usual = SelfPreservationOptions.defaults();
        return new RegistrySourceOptions(
                new DiscoveryKeys(folder),
                new SelfPreservationOptions(maxLoss, usual.toleratedLosses(), usual.window(), usual.holdTime()),
                new RetentionOptions(
                        minimum, belowMinimum, RetentionOptions.defaults().timeout()),
                cacheFiles,
                Optional.ofNullable(clusterPort).map(port -> new RegistryClusterService("cluster", port)));
    }
}
