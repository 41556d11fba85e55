package dev.pharos.agent;

import dev.pharos.agent.dns.DnsServer.DnsOptions;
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
            "Serves DNS and the APIs of etcd, Consul and Eureka, and registers programs; see docs/use/agent.md.",
            "\"pharos agent grpc-proxy start\" and \"pharos agent gateway start\" replace those commands of etcd."
        })
final class AgentOptions implements AgentCommand {
    @Mixin
    final ClusterFlags cluster = new ClusterFlags();

    @Option(names = "--folder", paramLabel = "NAME", description = "first part of the registry's keys")
    String folder = "discovery";

    @Option(
            names = "--data-dir",
            paramLabel = "DIR",
            description = "keeps the last known registry, and the services of Consul's API")
    Path dataDir = Path.of("default.agent");

    @Option(
            names = "--copy-up-to",
            paramLabel = "KEYS",
            description = "of a larger registry, only the services that DNS is asked for are followed")
    int maxCopiedKeys = 5000;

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

    @Option(
            names = "--http-addr",
            paramLabel = "HOST:PORT",
            description = "loopback address for health and metrics, or off")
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
            description = "domains of the services, such as pharos,consul")
    List<Name> domains = List.of();

    @Option(
            names = "--site",
            paramLabel = "NAME",
            description = "name of this cluster's site; with it, DNS also serves the sites that it imports")
    @Nullable
    String site;

    @Mixin
    final ImportFlags imports = new ImportFlags();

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
            description = "how long DNS, Consul's and Eureka's API answer while the cluster is away")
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
