package dev.pharos.agent;

import dev.pharos.agent.memory.AgentMemoryPlan;
import dev.pharos.agent.sites.LinkOptions;
import dev.pharos.client.ClientBuilder;
import dev.pharos.client.ConnectionFlags;
import dev.pharos.formats.registry.DiscoveryKeys;
import dev.pharos.formats.registry.SiteKeys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The flags that say what the agent imports from other sites. The agent's own credentials are never sent there. */
final class ImportFlags {
    private static final Duration MIN_STALE = Duration.ofSeconds(2);

    @Option(
            names = "--import",
            paramLabel = "SITE=URLS",
            description = "copy the exported services of another site; repeatable, as are the other SITE= flags")
    @Nullable
    List<String> sources;

    @Option(
            names = "--import-prefix",
            paramLabel = "SITE=PREFIX",
            description = "also copy the keys with this prefix from the site, such as a=config/")
    @Nullable
    List<String> prefixes;

    @Option(names = "--import-credentials", paramLabel = "SITE=FILE", description = "credentials file for the site")
    @Nullable
    List<String> credentials;

    @Option(names = "--import-user", paramLabel = "SITE=NAME", description = "user for logging in to the site")
    @Nullable
    List<String> users;

    @Option(names = "--import-password-file", paramLabel = "SITE=FILE", description = "file with the login password")
    @Nullable
    List<String> passwordFiles;

    @Option(
            names = "--import-token-file",
            paramLabel = "SITE=FILE",
            description = "file with an auth token for the site, instead of --import-user")
    @Nullable
    List<String> tokenFiles;

    @Option(names = "--import-cacert", paramLabel = "SITE=FILE", description = "CA certificates of the site")
    @Nullable
    List<String> authorities;

    @Option(names = "--import-cert", paramLabel = "SITE=FILE", description = "client certificate for the site")
    @Nullable
    List<String> certificates;

    @Option(names = "--import-key", paramLabel = "SITE=FILE", description = "private key for --import-cert")
    @Nullable
    List<String> certificateKeys;

    @Option(
            names = "--import-max-stale",
            paramLabel = "TIME",
            defaultValue = "10m",
            description = "how long imported instances still receive calls while their link is broken")
    Duration maxStale = Duration.ZERO;

    @Option(
            names = "--import-max-bytes",
            paramLabel = "BYTES",
            description = "maximum size of the copy of a site's services, or of one imported prefix")
    long maxBytes = AgentMemoryPlan.COPY_BYTES;

    /** A site to import from, with a link for its services and one for each prefix. */
    record Import(ClientBuilder client, List<LinkOptions> links) {}

    /**
     * Validates the flags, and returns the imports that they describe.
     *
     * @param ownSite null if the agent's own site has no name
     * @throws IllegalArgumentException if they are invalid
     */
    List<Import> parse(@Nullable String ownSite, DiscoveryKeys registry, String agent) {
        Map<String, Map<String, String>> connections = new LinkedHashMap<>();
        forEach("--import", sources, (site, urls) -> {
            require(ownSite != null, "--import requires --site, the name of this agent's own site");
            require(!site.equals(ownSite), "a site cannot import itself: --site and --import both specify " + site);
            require(
                    connections.put(site, new HashMap<>(Map.of("endpoints", urls))) == null,
                    "--import specifies the site " + site + " twice; for several members, use --import " + site
                            + "=URL,URL");
        });
        BiConsumer<String, @Nullable List<String>> addFlag = (flag, values) -> forEach(
                "--import-" + flag,
                values,
                (site, value) -> of(site, connections, flag).put(flag, value));
        addFlag.accept("credentials", credentials);
        addFlag.accept("user", users);
        addFlag.accept("password-file", passwordFiles);
        addFlag.accept("token-file", tokenFiles);
        addFlag.accept("cacert", authorities);
        addFlag.accept("cert", certificates);
        addFlag.accept("key", certificateKeys);
        require(maxStale.compareTo(MIN_STALE) >= 0, "--import-max-stale must be at least 2s");
        require(maxBytes > 0, "--import-max-bytes must be positive");
        Map<String, List<String>> imported = new LinkedHashMap<>();
        connections.keySet().forEach(site -> imported.put(site, new ArrayList<>(List.of(registry.rootPrefix()))));
        forEach("--import-prefix", prefixes, (site, prefix) -> {
            List<String> others = of(site, imported, "prefix");
            others.forEach(other -> require(
                    !other.startsWith(prefix) && !prefix.startsWith(other),
                    "--import-prefix " + site + "=" + prefix + " overlaps " + other + ", which is already imported"));
            others.add(prefix);
        });
        return connections.entrySet().stream()
                .map(source -> new Import(
                        clientOf(source.getKey(), source.getValue()),
                        of(source.getKey(), imported, "prefix").stream()
                                .map(prefix -> new LinkOptions(
                                        new SiteKeys(source.getKey()), registry, prefix, maxStale, maxBytes, agent))
                                .toList()))
                .toList();
    }

    private static ClientBuilder clientOf(String site, Map<String, String> flags) {
        ConnectionFlags connection = ConnectionFlags.of(flags, Map.of());
        require(!connection.lacksPassword(), "--import-user requires --import-password-file " + site + "=FILE");
        // A login and a TLS handshake take several round trips.
        return connection.with("dial-timeout", "5s").builder();
    }

    private static <T> T of(String site, Map<String, T> bySite, String flag) {
        return Optional.ofNullable(bySite.get(site))
                .orElseThrow(() -> new IllegalArgumentException("--import-" + flag + " refers to the unknown site "
                        + site + "; add --import " + site + "=URLS"));
    }

    private static void forEach(String flag, @Nullable List<String> values, BiConsumer<String, String> action) {
        for (String text : Objects.requireNonNullElse(values, List.<String>of())) {
            String[] parts = text.split("=", 2);
            require(
                    parts.length == 2 && !parts[1].isEmpty(),
                    flag + " requires a site and a value, as in " + flag + " a=...");
            action.accept(new SiteKeys(parts[0]).site(), parts[1]);
        }
    }

    private static void require(boolean holds, String message) {
        if (!holds) {
            throw new IllegalArgumentException(message);
        }
    }
}
