package dev.pharos.agent;

import dev.pharos.agent.dns.DnsOptions;
import dev.pharos.agent.dns.DnsRecords;
import dev.pharos.client.Client;
import dev.pharos.wire.text.GoDuration;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Name;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The command line of the agent. */
@Command(
        name = "pharos-agent",
        sortOptions = false,
        showDefaultValues = true,
        usageHelpAutoWidth = true,
        abbreviateSynopsis = true,
        description =
                "Answers DNS questions about services, and registers the programs of this machine; see docs/agent.md.")
final class AgentOptions {
    private static final Pattern ADDRESS = Pattern.compile("(?:\\[?(.*?)]?:)?(\\d{1,5})");

    @Option(
            names = "--endpoints",
            paramLabel = "URLS",
            defaultValue = "${env:ETCDCTL_ENDPOINTS:-127.0.0.1:2379}",
            description = "members of the cluster, separated by commas; or ETCDCTL_ENDPOINTS")
    String endpoints = "";

    @Option(names = "--user", paramLabel = "NAME", description = "user that logs in; or ETCDCTL_USER")
    @Nullable
    String user;

    @Option(
            names = "--password-file",
            paramLabel = "FILE",
            description = "file with its password; or ETCDCTL_PASSWORD_FILE")
    @Nullable
    String passwordFile;

    @Option(names = "--cacert", paramLabel = "FILE", description = "CA certificates of the members; or ETCDCTL_CACERT")
    @Nullable
    String caCertificates;

    @Option(names = "--cert", paramLabel = "FILE", description = "certificate of the agent; or ETCDCTL_CERT")
    @Nullable
    String certificate;

    @Option(names = "--key", paramLabel = "FILE", description = "key of that certificate; or ETCDCTL_KEY")
    @Nullable
    String key;

    @Option(names = "--folder", paramLabel = "NAME", description = "first part of the registry's keys")
    String folder = "discovery";

    @Option(
            names = "--data-dir",
            paramLabel = "DIR",
            description = "keeps the last known registry and the API's services")
    Path dataDir = Path.of("default.agent");

    @Option(
            names = "--services-dir",
            paramLabel = "DIR",
            description = "files that define the services of this machine")
    Path servicesDir = Path.of("/etc/pharos/services.d");

    @Option(
            names = "--advertise-host",
            paramLabel = "HOST",
            description = "address of those services; detected by default")
    @Nullable
    String advertiseHost;

    @Option(names = "--node", paramLabel = "NAME", description = "name of this machine; its host name by default")
    @Nullable
    String node;

    @Option(names = "--zone", paramLabel = "NAME", description = "zone of the services that name none")
    @Nullable
    String zone;

    @Option(names = "--http-addr", paramLabel = "HOST:PORT", description = "loopback address of the HTTP API, or off")
    String httpAddress = "127.0.0.1:23791";

    @Option(names = "--dns-addr", paramLabel = "HOST:PORT", description = "address for DNS over UDP and TCP, or off")
    String dnsAddress = "127.0.0.1:8600";

    @Option(
            names = "--dns-domain",
            split = ",",
            paramLabel = "DOMAIN",
            defaultValue = "pharos",
            description = "domains of the services, such as pharos,consul")
    List<Name> domains = List.of();

    @Option(names = "--datacenter", paramLabel = "NAME", description = "label of this cluster in names")
    String datacenter = "dc1";

    @Option(
            names = "--remote-datacenter",
            paramLabel = "NAME=URLS",
            description = "another cluster, with the same credentials; repeatable")
    @Nullable
    Map<String, String> remoteDatacenters;

    @Option(
            names = "--dns-ttl",
            paramLabel = "TIME",
            defaultValue = "0s",
            description = "how long resolvers may keep an answer")
    Duration ttl = Duration.ZERO;

    @Option(
            names = "--dns-negative-ttl",
            paramLabel = "TIME",
            defaultValue = "5s",
            description = "how long they may keep that there is none")
    Duration negativeTtl = Duration.ZERO;

    @Option(
            names = "--dns-max-stale",
            paramLabel = "TIME",
            defaultValue = "24h",
            description = "how long to answer while the cluster is away")
    Duration maxStale = Duration.ZERO;

    @Option(names = "--dns-answer-limit", paramLabel = "NUMBER", description = "most instances in one answer")
    int answerLimit = DnsOptions.MAX_ANSWERS;

    @Option(names = "--dns-only-passing", description = "leave out instances that are warming or degraded")
    boolean isOnlyPassing;

    @Option(
            names = "--skydns-domain",
            split = ",",
            paramLabel = "DOMAIN",
            description = "domains to answer from the keys of SkyDNS and CoreDNS")
    @Nullable
    List<Name> skyDnsDomains;

    @Option(
            names = "--skydns-publish",
            paramLabel = "DOMAIN",
            description = "write the services to those keys, as SERVICE.DOMAIN")
    @Nullable
    Name skyDnsPublished;

    @Option(names = "--skydns-path", paramLabel = "PREFIX", description = "first part of those keys")
    String skyDnsPath = "/skydns";

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "show this help")
    boolean wantsHelp;

    CommandLine commandLine() {
        return new CommandLine(this)
                .registerConverter(Duration.class, AgentOptions::parseDuration)
                .registerConverter(
                        Name.class,
                        text -> DnsRecords.parseName(text)
                                .filter(name -> !name.equals(Name.root))
                                .orElseThrow(() -> new TypeConversionException("\"" + text + "\" is not a domain")));
    }

    private static Duration parseDuration(String text) {
        try {
            Duration duration = GoDuration.parse(text);
            if (!duration.isNegative() && duration.toSeconds() <= Integer.MAX_VALUE) {
                return duration;
            }
        } catch (IllegalArgumentException malformed) {
            // The message below also fits this case.
        }
        throw new TypeConversionException("\"" + text + "\" is not a duration such as 0s, 30s or 24h");
    }

    /** Returns the address of a flag; empty for {@code off}. A port alone is on loopback. */
    static Optional<InetSocketAddress> parseAddress(String flag, String text) {
        if (text.equals("off")) {
            return Optional.empty();
        }
        Matcher parts = ADDRESS.matcher(text);
        int port = parts.matches() ? Integer.parseInt(parts.group(2)) : 0;
        if (port < 1 || port > 65_535) {
            throw new IllegalArgumentException(flag + " must be HOST:PORT or off, not \"" + text + "\"");
        }
        try {
            return Optional.of(new InetSocketAddress(InetAddress.getAllByName(parts.group(1))[0], port));
        } catch (IOException unknown) {
            throw new IllegalArgumentException(flag + " has an unknown host: " + unknown.getMessage(), unknown);
        }
    }

    DnsOptions dns() {
        return new DnsOptions(ttl, negativeTtl, maxStale, answerLimit, isOnlyPassing);
    }

    /** Creates a client of a cluster. Flags take precedence over the variables of {@code etcdctl}. */
    Client connect(String urls) {
        Map<String, String> settings = new HashMap<>(System.getenv());
        settings.put("ETCDCTL_ENDPOINTS", urls);
        settings.compute("ETCDCTL_USER", (name, variable) -> user == null ? variable : user);
        settings.compute("ETCDCTL_PASSWORD_FILE", (name, variable) -> passwordFile == null ? variable : passwordFile);
        settings.compute("ETCDCTL_CACERT", (name, variable) -> caCertificates == null ? variable : caCertificates);
        settings.compute("ETCDCTL_CERT", (name, variable) -> certificate == null ? variable : certificate);
        settings.compute("ETCDCTL_KEY", (name, variable) -> key == null ? variable : key);
        return Client.builder().environment(settings).build();
    }
}
