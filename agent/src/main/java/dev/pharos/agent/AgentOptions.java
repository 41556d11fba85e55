package dev.pharos.agent;

import dev.pharos.agent.dns.DnsOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Name;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command line of the agent. */
@Command(
        name = "pharos agent",
        description = {
            "Serves DNS and the APIs of etcd, Consul and Eureka, and registers local services; see docs/use/agent.md.",
            "\"pharos agent grpc-proxy start\" and \"pharos agent gateway start\" replace etcd's two proxies."
        })
final class AgentOptions implements AgentCommand {
    @Mixin
    final ClusterFlags cluster = new ClusterFlags();

    @Option(names = "--registry-prefix", paramLabel = "PREFIX", description = "key prefix of the service registry")
    String registryPrefix = "discovery";

    @Option(
            names = "--data-dir",
            paramLabel = "DIR",
            description =
                    "directory for the local copy of the registry and for services registered through the Consul API")
    Path dataDir = Path.of("default.agent");

    @Option(
            names = "--copy-up-to",
            paramLabel = "KEYS",
            description =
                    "maximum number of keys for a full copy of the registry; above it, services are loaded on demand")
    int maxCopiedKeys = 5000;

    @Option(
            names = "--services-dir",
            paramLabel = "DIR",
            description = "directory with the service definition files of this machine")
    Path servicesDir = Path.of("/etc/pharos/services.d");

    @Option(
            names = "--advertise-host",
            paramLabel = "HOST",
            description = "address under which local services are registered; detected by default")
    @Nullable
    String advertiseHost;

    @Option(names = "--node", paramLabel = "NAME", description = "node name of this machine; the host name by default")
    @Nullable
    String node;

    @Option(names = "--zone", paramLabel = "NAME", description = "default zone of local services")
    @Nullable
    String zone;

    @Option(
            names = "--http-addr",
            paramLabel = "HOST:PORT",
            description = "loopback address for /health, /metrics and /v1/services, or off")
    String httpAddress = "127.0.0.1:23780";

    @Mixin
    final CompatibilityFlags compatibility = new CompatibilityFlags();

    @Option(names = "--dns-addr", paramLabel = "HOST:PORT", description = "address for DNS over UDP and TCP, or off")
    String dnsAddress = "127.0.0.1:8600";

    @Option(
            names = "--dns-domain",
            split = ",",
            paramLabel = "DOMAIN",
            defaultValue = "pharos",
            description = "DNS domains under which services are served, such as pharos,consul")
    List<Name> domains = List.of();

    @Option(
            names = "--site",
            paramLabel = "NAME",
            description = "name of this cluster's site; required to import other sites and to serve their services")
    @Nullable
    String site;

    @Mixin
    final ImportFlags imports = new ImportFlags();

    @Option(names = "--dns-ttl", paramLabel = "TIME", defaultValue = "0s", description = "TTL of DNS answers")
    Duration ttl = Duration.ZERO;

    @Option(
            names = "--dns-negative-ttl",
            paramLabel = "TIME",
            defaultValue = "5s",
            description = "TTL of negative DNS answers, such as NXDOMAIN")
    Duration negativeTtl = Duration.ZERO;

    @Option(
            names = "--dns-max-stale",
            paramLabel = "TIME",
            defaultValue = "24h",
            description =
                    "how long DNS and the Consul and Eureka APIs use the local copy while the cluster is unavailable")
    Duration maxStale = Duration.ZERO;

    @Option(names = "--dns-answer-limit", paramLabel = "NUMBER", description = "maximum instances per DNS answer")
    int answerLimit = DnsOptions.MAX_ANSWERS;

    @Option(names = "--dns-only-passing", description = "exclude warming and degraded instances from DNS answers")
    boolean isOnlyPassing;

    @Option(
            names = "--skydns-domain",
            split = ",",
            paramLabel = "DOMAIN",
            description = "DNS domains to serve from keys in the format of SkyDNS and CoreDNS")
    @Nullable
    List<Name> skyDnsDomains;

    @Option(
            names = "--skydns-publish",
            paramLabel = "DOMAIN",
            description = "publish the services as SkyDNS keys, named SERVICE.DOMAIN")
    @Nullable
    Name skyDnsPublished;

    @Option(names = "--skydns-path", paramLabel = "PREFIX", description = "prefix of the SkyDNS keys")
    String skyDnsPath = "/skydns";

    @Mixin
    final EndpointFlags endpoint = new EndpointFlags();

    @Override
    public AgentLifecycle start() throws IOException {
        return NodeAgent.start(this);
    }

    DnsOptions dns() {
        return new DnsOptions(ttl, negativeTtl, maxStale, answerLimit, isOnlyPassing);
    }
}
