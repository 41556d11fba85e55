package dev.pharos.discovery.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.client.Client;
import dev.pharos.client.kv.Delete;
import dev.pharos.discovery.DiscoveryClient;
import dev.pharos.discovery.DiscoveryOptions;
import dev.pharos.discovery.LoadGenerator;
import dev.pharos.discovery.SecuredRegistry;
import dev.pharos.discovery.etcdnaming.EtcdNamingClient;
import dev.pharos.discovery.etcdnaming.EtcdNamingRegistration;
import dev.pharos.discovery.loadbalancer.LoadBalancerOptions;
import dev.pharos.discovery.loadbalancer.LoadBalancingStrategy;
import dev.pharos.discovery.loadbalancer.OutlierDetectionOptions;
import dev.pharos.discovery.registration.Registration;
import dev.pharos.discovery.registration.RegistrationRequest;
import dev.pharos.formats.internal.ApplicationRole.Grant;
import dev.pharos.formats.registry.InstanceAttributes;
import dev.pharos.formats.registry.InstanceStatus;
import dev.pharos.formats.registry.SiteKeys;
import dev.pharos.formats.registry.SiteLink;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.await.Await;
import dev.pharos.testkit.resource.ResourceStack;
import io.grpc.CallOptions;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
@Tag("long")
final class GrpcDiscoveryTest {
    @AutoClose
    private final ResourceStack resources = new ResourceStack();

    private final String service = "orders-" + UUID.randomUUID();
    private final SecuredRegistry registry = resources.push(new SecuredRegistry(cluster.endpoint(), folder, service));
    private final Client operator = registry.operator();
    private final DiscoveryClient discovery =
            resources.push(DiscoveryClient.of(registry.connect(), DiscoveryOptions.defaults()));

    @AutoClose
    private static LocalCluster cluster;

    @TempDir
    private static Path folder;

    @BeforeAll
    static void startCluster(@TempDir Path directory) throws InterruptedException {
        cluster = LocalCluster.start(directory, "--bcrypt-cost=4");
    }

    private TestGrpcServer serve(String name) throws IOException {
        return serve(name, 0);
    }

    private TestGrpcServer serve(String name, int port) throws IOException {
        return resources.push(new TestGrpcServer(name, port));
    }

    private Registration register(TestGrpcServer server, InstanceAttributes attributes) {
        RegistrationRequest request =
                RegistrationRequest.of(service).withHost("127.0.0.1").withPort("grpc", server.port());
        Registration registration =
                discovery.register(request.withAttributes(attributes).withDrainTimeout(Duration.ofMinutes(1)));
        registration.registered().join();
        return resources.push(registration);
    }

    private Registration register(TestGrpcServer server) {
        return register(server, InstanceAttributes.EMPTY);
    }

    private ManagedChannel channel(ManagedChannelBuilder<?> builder) {
        ManagedChannel channel = builder.usePlaintext().build();
        resources.push(channel::shutdownNow);
        return channel;
    }

    private ManagedChannel channel() {
        return channel(GrpcDiscovery.channel(discovery, service));
    }

    private static void awaitAnswerFrom(String name, ManagedChannel channel) {
        Await.until(() -> TestGrpcServer.ask(channel).equals(name));
    }

    /** Writes the keys of a link to the site "far", which has one instance. */
    private SiteKeys linkFarSite() throws IOException {
        registry.grant(Grant.SITES, "far");
        SiteKeys site = new SiteKeys("far");
        var confirmed = Optional.of(new SiteLink.Confirmation(Instant.now(), 7, Duration.ZERO));
        operator.kv()
                .put(
                        "sites/far/discovery/" + service + "/instances/x",
                        "{host:'127.0.0.1',ports:{grpc:" + serve("far").port() + "}}");
        operator.kv().put(site.usableKey("discovery/"), "");
        operator.kv()
                .put(
                        site.reportKey("discovery/"),
                        new SiteLink.Report("box", "", Duration.ofMinutes(1), confirmed, "", "").encode());
        resources.push(() -> operator.kv().delete(Delete.prefix(SiteKeys.LINKS)));
        return site;
    }

    @Test
    void a_named_site_gets_calls_until_its_link_is_dropped() throws IOException {
        SiteKeys site = linkFarSite();
        ManagedChannel channel = channel(GrpcDiscovery.channel(discovery, service + ".service.far.pharos"));
        assertThat(TestGrpcServer.ask(channel)).isEqualTo("far");
        assertThat(channel.authority()).isEqualTo(service);

        operator.kv().delete(site.usableKey("discovery/"));

        assertThatThrownBy(() -> awaitAnswerFrom("nobody", channel)).hasMessageContaining("UNAVAILABLE");
    }

    @ParameterizedTest
    @ValueSource(strings = {PharosLoadBalancerProvider.NAME, "round_robin", "pick_first"})
    void no_call_fails_while_instances_start_and_stop(String policy) throws Exception {
        TestGrpcServer first = serve("first");
        Registration firstRegistration = register(first);
        ManagedChannel channel =
                channel(GrpcDiscovery.channel(discovery, service).defaultLoadBalancingPolicy(policy));
        try (LoadGenerator generator = new LoadGenerator(() -> TestGrpcServer.ask(channel))) {
            generator.awaitAnswerFrom("first");
            TestGrpcServer second = serve("second");
            Registration otherRegistration = register(second);
            firstRegistration.close();
            first.shutdown();
            generator.awaitAnswerFrom("second");
            register(serve("third", first.port()));
            otherRegistration.close();
            second.shutdown();
            generator.awaitAnswerFrom("third");
            generator.requireNoFailure();
        }
    }

    @Test
    void a_draining_instance_finishes_its_calls() throws Exception {
        TestGrpcServer leaving = serve("leaving");
        Registration otherRegistration = register(leaving);
        ManagedChannel channel = channel();
        CompletableFuture<String> blocked = CompletableFuture.supplyAsync(() -> TestGrpcServer.askBlocking(channel));
        leaving.awaitBlockedCall();
        register(serve("staying"));
        otherRegistration.close();
        awaitAnswerFrom("staying", channel);
        for (int i = 0; i < 20; i++) {
            assertThat(TestGrpcServer.ask(channel)).isEqualTo("staying");
        }
        leaving.releaseBlockedCall();
        assertThat(blocked.join()).isEqualTo("leaving");
    }

    @Test
    void a_drained_instance_gets_no_call_while_the_name_resolver_is_busy() throws Exception {
        Registration leaving = register(serve("leaving"));
        ExecutorService lookups = Executors.newSingleThreadExecutor();
        resources.push(lookups::shutdownNow);
        ManagedChannel channel =
                channel(GrpcDiscovery.channel(discovery, service).offloadExecutor(lookups));
        awaitAnswerFrom("leaving", channel);
        CompletableFuture<Void> slowLookup = new CompletableFuture<>();
        resources.push(() -> slowLookup.complete(null));
        lookups.execute(slowLookup::join);
        register(serve("staying"));

        leaving.close();

        CallOptions impatient = CallOptions.DEFAULT.withDeadlineAfter(300, TimeUnit.MILLISECONDS);
        assertThatThrownBy(() -> TestGrpcServer.ask(channel, impatient, "")).hasMessageContaining("DEADLINE_EXCEEDED");
        slowLookup.complete(null);
        assertThat(TestGrpcServer.ask(channel)).isEqualTo("staying");
    }

    @Test
    void filtered_calls_continue_during_a_failover_while_the_name_resolver_is_busy() throws Exception {
        operator.kv().put(linkFarSite().freshKey("discovery/"), "");
        operator.kv()
                .put(
                        "discovery/" + service + "/instances/own",
                        "{host:'127.0.0.1',ports:{admin:" + serve("own").port() + "}}");
        ExecutorService lookups = Executors.newSingleThreadExecutor();
        resources.push(lookups::shutdownNow);
        ManagedChannel channel = channel(
                GrpcDiscovery.channel(discovery, service + "?port=admin").offloadExecutor(lookups));
        awaitAnswerFrom("own", channel);
        CompletableFuture<Void> slowLookup = new CompletableFuture<>();
        resources.push(() -> slowLookup.complete(null));
        lookups.execute(slowLookup::join);

        operator.kv().put("discovery/" + service + "/settings", "{home:'far','return-time':'0s'}");
        Await.until(() ->
                discovery.service(service).snapshot().find("own").orElseThrow().weight() == 0);

        assertThat(TestGrpcServer.ask(channel)).isEqualTo("own");
    }

    @Test
    void a_crash_fails_only_active_calls_and_a_restarted_instance_is_called_at_once() throws Exception {
        TestGrpcServer dying = serve("dying");
        Registration lost = register(dying);
        ManagedChannel channel = channel();
        CompletableFuture<String> blocked = CompletableFuture.supplyAsync(() -> TestGrpcServer.askBlocking(channel));
        dying.awaitBlockedCall();
        register(serve("living"));
        awaitAnswerFrom("living", channel);
        dying.close();
        dying.shutdown();
        assertThatThrownBy(blocked::join).hasCauseInstanceOf(StatusRuntimeException.class);
        for (int i = 0; i < 20; i++) {
            assertThat(TestGrpcServer.ask(channel)).isEqualTo("living");
        }
        register(serve("dying", dying.port()));
        awaitAnswerFrom("dying", channel);
        assertThat(lost.isIdTaken()).isTrue();
    }

    private static boolean fails(ManagedChannel channel) {
        try {
            TestGrpcServer.ask(channel);
            return false;
        } catch (StatusRuntimeException failure) {
            return true;
        }
    }

    @Test
    void calls_continue_without_the_registry() throws Exception {
        register(serve("only"));
        ManagedChannel channel = channel();
        assertThat(TestGrpcServer.ask(channel)).isEqualTo("only");
        cluster.member(0).stop();
        try {
            assertThat(TestGrpcServer.ask(channel)).isEqualTo("only");
        } finally {
            cluster.member(0).start();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {PharosLoadBalancerProvider.NAME, "round_robin", "pick_first"})
    void the_last_instance_gets_no_calls_while_it_is_out_of_service(String policy) throws Exception {
        Registration only = register(serve("only"));
        ManagedChannel channel =
                channel(GrpcDiscovery.channel(discovery, service).defaultLoadBalancingPolicy(policy));
        assertThat(TestGrpcServer.ask(channel)).isEqualTo("only");

        only.setStatus(InstanceStatus.MAINTENANCE);
        Await.until(() -> fails(channel));

        only.setStatus(InstanceStatus.UP);
        Await.until(() -> !fails(channel));
    }

    @Test
    void calls_to_an_unknown_service_fail_with_the_cause() {
        assertThatThrownBy(() -> TestGrpcServer.ask(channel()))
                .hasMessageStartingWith("UNAVAILABLE")
                .hasMessageContaining("no instance of " + service);
    }

    @Test
    void a_target_can_filter_instances_and_a_key_keeps_its_instance() throws Exception {
        register(serve("a1"), InstanceAttributes.EMPTY.withZone("a").withTag("x"));
        register(serve("b1"), InstanceAttributes.EMPTY.withZone("b").withTag("x"));
        register(serve("b2"), InstanceAttributes.EMPTY.withZone("b").withTag("x"));
        register(serve("b3"), InstanceAttributes.EMPTY.withZone("b"));
        // A key rightly moves when its instance is ejected, which a stall of this machine could cause.
        DiscoveryClient withoutEjections = resources.push(DiscoveryClient.of(
                registry.connect(),
                DiscoveryOptions.defaults()
                        .withLoadBalancer(LoadBalancerOptions.defaults()
                                .withOutlierDetection(OutlierDetectionOptions.disabled()))));
        ManagedChannel channel = channel(GrpcDiscovery.channel(withoutEjections, service + "?zone=b&tag=x&port=grpc"));
        Set<String> seen = new HashSet<>();
        while (seen.size() < 2) {
            seen.add(TestGrpcServer.ask(channel));
        }
        CallOptions sameInstance = CallOptions.DEFAULT.withOption(
                GrpcDiscovery.STRATEGY, LoadBalancingStrategy.consistentHash("customer 7"));
        String chosen = TestGrpcServer.ask(channel, sameInstance, "");
        for (int i = 0; i < 20; i++) {
            seen.add(TestGrpcServer.ask(channel));
            assertThat(TestGrpcServer.ask(channel, sameInstance, "")).isEqualTo(chosen);
        }
        assertThat(seen).containsExactlyInAnyOrder("b1", "b2");
    }

    @Test
    void a_registered_resolver_makes_the_target_sufficient() throws Exception {
        register(serve("found"));
        NameResolverProvider targets = GrpcDiscovery.nameResolverProvider(discovery);
        NameResolverRegistry.getDefaultRegistry().register(targets);
        try {
            ManagedChannel channel = Grpc.newChannelBuilder("pharos:///" + service, InsecureChannelCredentials.create())
                    .build();
            resources.push(channel::shutdownNow);
            assertThat(TestGrpcServer.ask(channel)).isEqualTo("found");
        } finally {
            NameResolverRegistry.getDefaultRegistry().deregister(targets);
        }
    }

    @Test
    void the_policy_rejects_other_targets() {
        ManagedChannel channel = channel(ManagedChannelBuilder.forTarget("dns:///127.0.0.1:1")
                .defaultLoadBalancingPolicy(PharosLoadBalancerProvider.NAME));
        assertThatThrownBy(() -> TestGrpcServer.ask(channel)).hasMessageContaining("targets that begin with pharos:");
    }

    @Test
    void services_of_go_programs_can_be_called() throws Exception {
        registry.grant(Grant.KEYS, service + "/");
        TestGrpcServer server = serve("go");
        EtcdNamingClient naming = discovery.etcdNaming();
        try (EtcdNamingRegistration otherRegistration =
                naming.register(service + "/eu", "127.0.0.1:" + server.port(), Duration.ofSeconds(10))) {
            otherRegistration.registered().join();
            ManagedChannel channel = channel(GrpcDiscovery.channel(naming, service + "/eu"));
            assertThat(TestGrpcServer.ask(channel)).isEqualTo("go");
            channel.shutdownNow();
        }
    }
}
