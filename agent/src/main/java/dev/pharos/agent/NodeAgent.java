package dev.pharos.agent;

import static dev.pharos.wire.internal.DetachedFutures.repeat;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Suppliers;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import dev.pharos.agent.compat.CompatibilityServer;
import dev.pharos.agent.compat.consul.ConsulApi;
import dev.pharos.agent.compat.consul.LocalServices;
import dev.pharos.agent.compat.eureka.EurekaApi;
import dev.pharos.agent.dns.DnsResponder;
import dev.pharos.agent.dns.DnsServer;
import dev.pharos.agent.dns.DnsZone;
import dev.pharos.agent.dns.ServiceIndex;
import dev.pharos.agent.dns.ServiceZone;
import dev.pharos.agent.dns.SiteIndexes;
import dev.pharos.agent.dns.SkyDnsPublisher;
import dev.pharos.agent.dns.SkyDnsZone;
import dev.pharos.agent.drain.DelegatedAcks;
import dev.pharos.agent.etcd.EtcdProxy;
import dev.pharos.agent.etcd.ProxyTls;
import dev.pharos.agent.memory.AgentMemoryPlan;
import dev.pharos.agent.registration.FailingInstances;
import dev.pharos.agent.registration.ServiceDefinition;
import dev.pharos.agent.registration.ServiceDefinitionDirectory;
import dev.pharos.agent.sites.ImportLink;
import dev.pharos.client.Client;
import dev.pharos.client.model.Endpoint;
import dev.pharos.discovery.DiscoveryClient;
import dev.pharos.discovery.DiscoveryOptions;
import dev.pharos.discovery.model.DiscoveryException;
import dev.pharos.discovery.registration.AdvertisedAddress;
import dev.pharos.discovery.registration.InternalRegistrations;
import dev.pharos.formats.registry.DiscoveryKeys;
import dev.pharos.formats.registry.InstanceAttributes;
import dev.pharos.recipes.cache.PrefixCache;
import dev.pharos.runtime.http.HttpService;
import dev.pharos.runtime.process.ToolMetrics;
import dev.pharos.wire.internal.DurableFiles;
import dev.pharos.wire.internal.platform.PlatformFiles;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.xbill.DNS.Name;

/** Assembles the agent from its options. It starts without the cluster. */
final class NodeAgent {
    private static final System.Logger LOG = System.getLogger(NodeAgent.class.getName());
    private static final int DEREGISTERING_THREADS = 4;

    private final AgentOptions options;
    private final DiscoveryKeys keys;
    private final ScheduledExecutorService timer =
            Executors.newScheduledThreadPool(2, new DefaultThreadFactory("timer", true));
    private final ExecutorService background =
            Executors.newFixedThreadPool(DEREGISTERING_THREADS, new DefaultThreadFactory("deregister", true));

    private final ToolMetrics metrics = new ToolMetrics("pharos_agent_");
    private final FailingInstances failing = new FailingInstances();
    private final AgentLifecycle parts = new AgentLifecycle();

    private NodeAgent(AgentOptions options) {
        this.options = options;
        this.keys = new DiscoveryKeys(options.registryPrefix);
    }

    /** Starts an agent, as {@link AgentCommand#start} describes. */
    static AgentLifecycle start(AgentOptions options) throws IOException {
        NodeAgent agent = new NodeAgent(options);
        agent.parts.start(agent::open);
        return agent.parts;
    }

    private <T extends AutoCloseable> T own(T part) {
        return parts.own(part);
    }

    private void open() throws IOException {
        Optional<InetSocketAddress> dnsAddress = AgentLifecycle.parseAddress("--dns-addr", options.dnsAddress);
        String urls = options.cluster.urls();
        List<ImportFlags.Import> imports = options.imports.parse(options.site, keys, nodeName());
        own(timer::shutdown);
        lockDataDir();
        Optional<EtcdProxy> proxy = openEndpoint(urls);
        Client client = own(options.cluster.connect(urls));
        Path copies = prepareCopies(urls);
        SiteIndexes sites = openSites(client, copies);
        ServiceIndex index = sites.local();
        startLinks(imports, client);
        List<DnsZone> zones = new ArrayList<>();
        options.domains.forEach(
                domain -> zones.add(new ServiceZone(domain, sites, options.dns(), failing::failureReason)));
        zones.addAll(openSkyDns(client, index, copies));
        InetAddress ownAddress = dnsAddress
                .map(InetSocketAddress::getAddress)
                .filter(address -> !address.isAnyLocalAddress())
                .orElse(InetAddress.getLoopbackAddress());
        DnsResponder responder = new DnsResponder(zones, options.dns(), ownAddress, metrics);

        // It ends with its client. Closing it would deregister the instances, which must outlast a restart.
        DiscoveryClient discovery =
                DiscoveryClient.of(client, DiscoveryOptions.defaults().withKeys(keys));
        Supplier<String> host = Suppliers.memoize(() -> detectHost(client));

        own(background::shutdownNow);
        ServiceDefinitionDirectory files = own(new ServiceDefinitionDirectory(
                options.servicesDir,
                options.dataDir.resolve("last-valid-definitions"),
                defaults(host),
                discovery,
                failing,
                background));
        Optional<LocalServices> registered = options.compatibility.isOn()
                ? openCompatibilityApis(urls, sites, client, host, discovery)
                : Optional.empty();

        parts.listen("DNS", "--dns-addr", options.dnsAddress, address -> new DnsServer(address, responder));
        openHttp(new AgentApi.Sources(
                files, () -> registered.map(LocalServices::statuses).orElse(List.of()), sites, metrics, proxy));
        repeat(timer, files::scan, 0, 1, TimeUnit.SECONDS);
        LOG.log(
                System.Logger.Level.INFO,
                "started for the cluster at {0}; the services defined in {1} will be registered",
                urls,
                options.servicesDir + (Files.isDirectory(options.servicesDir) ? "" : ", which does not exist yet,"));
    }

    /** Returns the services registered through the Consul API; empty if that API is disabled. */
    private Optional<LocalServices> openCompatibilityApis(
            String urls, SiteIndexes sites, Client client, Supplier<String> host, DiscoveryClient discovery)
            throws IOException {
        CompatibilityServer.Registry registry = new CompatibilityServer.Registry(
                sites.name(), keys, sites::catalog, () -> sites.links().toList(), options.maxStale, sites.acks());
        String defaultToken = options.compatibility.defaultToken();
        Client callers = options.cluster.connectForProxy(
                urls, Math.min(options.cluster.maxResponseBytes, AgentMemoryPlan.MAX_KEY_READ_BYTES));
        CompatibilityServer server =
                own(new CompatibilityServer(registry, callers, defaultToken, options.dataDir, metrics, parts.memory()));
        Optional<LocalServices> registered = options.compatibility.consulAddress.equals("off")
                ? Optional.empty()
                : Optional.of(own(new LocalServices(
                        new LocalServices.Location(
                                nodeName(),
                                requireAtStart(host),
                                sites.name(),
                                zone(),
                                savedDir(),
                                Objects.requireNonNullElse(
                                        options.compatibility.stateKeyFile, options.dataDir.resolve("state.key"))),
                        options.compatibility.checkPolicy(),
                        new LocalServices.Clients(discovery, callers, keys),
                        failing,
                        background)));
        listenForApi(
                server,
                "Consul",
                options.compatibility.consulAddress,
                () -> new ConsulApi(server, client, registered.orElseThrow()));
        listenForApi(server, "Eureka", options.compatibility.eurekaAddress, () -> new EurekaApi(server));
        return registered;
    }

    private void listenForApi(CompatibilityServer server, String product, String url, Supplier<HttpService.Handler> api)
            throws IOException {
        String name = product.toLowerCase(Locale.ROOT);
        String flag = "--" + name + "-addr";
        parts.listen("the " + product + " API", flag, url.replaceFirst("^https?://", ""), address -> {
            Optional<ProxyTls> tls = url.startsWith("https://")
                    ? Optional.of(options.endpoint
                            .tls(options.dataDir, address)
                            .orElseThrow(() -> new IllegalArgumentException(
                                    flag + " with https:// requires --cert-file and --key-file")))
                    : Optional.empty();
            if (tls.isEmpty() && !address.getAddress().isLoopbackAddress()) {
                LOG.log(
                        System.Logger.Level.WARNING,
                        "{0} is reachable from the network without TLS; unless the cluster has authentication"
                                + " enabled, every client has full write access",
                        flag);
            }
            return server.listen(name, address, connection -> tls.ifPresent(secure -> secure.install(connection)), api);
        });
    }

    private void openHttp(AgentApi.Sources sources) throws IOException {
        sources.addMetrics();
        parts.listen("HTTP", "--http-addr", options.httpAddress, address -> new AgentApi(address, sources));
        sources.proxy().ifPresent(proxy -> proxy.includeMetrics(metrics::text));
        if (sources.proxy().isEmpty()) {
            String url = EndpointFlags.given(options.endpoint.metricsUrl).orElse("off");
            if (url.startsWith("https://")) {
                throw new IllegalArgumentException(
                        "--metrics-addr with https:// requires the etcd endpoint; set --listen-addr, or use http://");
            }
            parts.listen(
                    "/metrics",
                    "--metrics-addr",
                    url.replaceFirst("^http://", ""),
                    address -> new HttpService(
                            address,
                            connection -> {},
                            request -> CompletableFuture.completedFuture(
                                    request.path().equals("/metrics")
                                            ? HttpService.Reply.metrics(metrics.text())
                                            : HttpService.Reply.text(
                                                    404, "not found; this address only serves /metrics"))));
        }
    }

    /** Is called only when a service needs the address, so that DNS also starts while the network is down. */
    private String detectHost(Client client) {
        if (options.advertiseHost != null) {
            return options.advertiseHost;
        }
        AdvertisedAddress address = AdvertisedAddress.detect(client.endpoints());
        if (InternalRegistrations.isUnusableFor(address, client.endpoints())) {
            throw new DiscoveryException(
                    DiscoveryException.Reason.REGISTRY_UNREACHABLE,
                    "cannot detect the address of local services: " + address.reason()
                            + "; bring the network up, or set --advertise-host");
        }
        LOG.log(System.Logger.Level.INFO, "local services are registered with the address {0}", address.host());
        return address.host();
    }

    /** Fails with a status after which a supervisor starts the agent again. */
    private static String requireAtStart(Supplier<String> host) throws IOException {
        try {
            return host.get();
        } catch (DiscoveryException networkDown) {
            throw new IOException(networkDown.getMessage(), networkDown);
        }
    }

    /**
     * Returns the directory for the copies of the cluster's keys. If all endpoints are new, the copies may be those of
     * another cluster, so they are discarded: no answer is better than an address in another environment. The
     * cluster's ID would not tell, because a restore changes it too.
     */
    private Path prepareCopies(String urls) throws IOException {
        Path copies = Files.createDirectories(options.dataDir.resolve("copies"));
        Path source = options.dataDir.resolve("copies.source");
        List<String> endpoints = List.of(urls.split(",", -1));
        List<String> earlier = Files.exists(source) ? Files.readAllLines(source) : List.of();
        if (!earlier.isEmpty() && Collections.disjoint(earlier, endpoints)) {
            MoreFiles.deleteDirectoryContents(copies, RecursiveDeleteOption.ALLOW_INSECURE);
        }
        if (!earlier.equals(endpoints)) {
            DurableFiles.replacePrivate(
                    source, out -> out.write(String.join("\n", endpoints).getBytes(UTF_8)));
        }
        return copies;
    }

    private Path savedDir() {
        return options.dataDir.resolve("consul");
    }

    private void lockDataDir() throws IOException {
        FileChannel lock;
        try {
            PlatformFiles.createPrivateDirectories(savedDir());
            lock = own(FileChannel.open(
                    options.dataDir.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE));
        } catch (IOException unusable) {
            throw new IOException(
                    "cannot use the data directory " + options.dataDir + " (" + unusable
                            + "); choose another --data-dir",
                    unusable);
        }
        if (lock.tryLock() == null) {
            throw new IOException("another agent uses the data directory " + options.dataDir
                    + "; stop that agent, or choose another --data-dir");
        }
    }

    private SiteIndexes openSites(Client client, Path copies) throws IOException {
        if (options.maxCopiedKeys < 0) {
            throw new IllegalArgumentException(
                    "--copy-up-to must not be negative; use 0 to always load services on demand");
        }
        // SkyDNS publishing and the compatibility APIs list all services, so they need a full copy.
        int maxCopiedKeys = options.skyDnsPublished != null || options.compatibility.isOn()
                ? Integer.MAX_VALUE
                : options.maxCopiedKeys;
        SiteIndexes sites = own(new SiteIndexes(
                client,
                Optional.ofNullable(options.site),
                keys,
                copies,
                maxCopiedKeys,
                parts.memory().registry(options.compatibility.isOn()),
                own(new DelegatedAcks(client, keys, timer))));
        metrics.addMemory(parts.memory().budget());
        sites.addMetrics(metrics);
        return sites;
    }

    private void startLinks(List<ImportFlags.Import> imports, Client client) {
        List<ImportLink> links = new ArrayList<>();
        for (ImportFlags.Import site : imports) {
            Client source = own(site.client().build());
            site.links().forEach(link -> links.add(own(new ImportLink(source, client, link))));
        }
        LongSupplier heldBytes =
                () -> links.stream().mapToLong(ImportLink::heldBytes).sum();
        parts.memory().budget().measure("links", links.size() * options.imports.maxBytes, heldBytes);
        metrics.addSamples(
                "link_active",
                "1 if this agent runs the link, 0 if it is on standby.",
                () -> links.stream()
                        .map(link -> new ToolMetrics.Sample(
                                Map.of(
                                        "site", link.options().site().site(),
                                        "prefix", link.options().prefix()),
                                link.isActive() ? 1 : 0))
                        .toList());
    }

    private String nodeName() {
        return options.node != null ? options.node : AgentLifecycle.hostName();
    }

    private List<DnsZone> openSkyDns(Client client, ServiceIndex index, Path copies) {
        List<Name> domains = Objects.requireNonNullElse(options.skyDnsDomains, List.of());
        if (domains.isEmpty() && options.skyDnsPublished == null) {
            return List.of();
        }
        String path = options.skyDnsPath.replaceFirst("/+$", "");
        PrefixCache records = own(PrefixCache.open(client, path + "/", copies.resolve("skydns.records")));

        if (options.skyDnsPublished != null) {
            own(new SkyDnsPublisher(
                    client,
                    index.followed().catalog().orElseThrow(),
                    records,
                    new SkyDnsPublisher.Target(path, options.skyDnsPublished, options.registryPrefix)));
        }
        return domains.stream()
                .<DnsZone>map(domain -> new SkyDnsZone(domain, path, records, options.dns()))
                .toList();
    }

    private ServiceDefinition.Defaults defaults(Supplier<String> host) {
        InstanceAttributes attributes =
                InstanceAttributes.EMPTY.withZone(zone()).with(InstanceAttributes.NODE, nodeName());
        return new ServiceDefinition.Defaults(host, attributes);
    }

    private String zone() {
        return Objects.requireNonNullElse(options.zone, "");
    }

    private Optional<EtcdProxy> openEndpoint(String urls) throws IOException {
        String address = options.endpoint.address;
        if (address == null) {
            Optional<String> problem = findDefaultEndpointProblem(urls);
            problem.ifPresent(
                    text -> LOG.log(System.Logger.Level.WARNING, "the etcd endpoint is disabled because " + text));
            address = problem.isPresent() ? "off" : EndpointFlags.DEFAULT_ADDRESS;
        }
        if (!address.equals("off")) {
            return Optional.of(parts.openEndpoint(
                    options.endpoint, address, options.cluster.connectForProxy(urls), options.dataDir));
        }
        if (options.endpoint.followed != null) {
            throw new IllegalArgumentException("--follow requires the etcd endpoint; set --listen-addr to an address");
        }
        return Optional.empty();
    }

    private Optional<String> findDefaultEndpointProblem(String urls) {
        String address = EndpointFlags.DEFAULT_ADDRESS;
        InetSocketAddress socket =
                AgentLifecycle.parseAddress("--listen-addr", address).orElseThrow();
        if (Stream.of(urls.split(",", -1))
                .map(Endpoint::parse)
                .anyMatch(member -> AgentLifecycle.isAt(member, socket))) {
            return Optional.of(
                    "--endpoints contains its address " + address + "; to enable it, choose another --listen-addr");
        }
        // A certificate may be all that protects a cluster.
        return options.cluster.hasCertificate()
                ? Optional.of(
                        "every local process could access the cluster with the agent's client certificate; to allow"
                                + " this, add --listen-addr " + address)
                : Optional.empty();
    }
}
