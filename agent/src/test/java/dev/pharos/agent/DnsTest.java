package dev.pharos.agent;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.client.Client;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.formats.internal.ApplicationRole.Grant;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.selection.Prerequisites;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import javax.naming.directory.InitialDirContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.ReverseMap;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

/** The names of services, asked by dnsjava's client, the JDK's and dig. */
@Timeout(120)
class DnsTest {
    private static LocalCluster cluster;
    private static LocalCluster remote;
    private static Client client;
    private static TestAgent dns;
    private static AgentLifecycle agent;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        cluster = LocalCluster.start(folder.resolve("dc1"), "--bcrypt-cost=4");
        remote = LocalCluster.start(folder.resolve("dc2"));
        Map<Grant, List<String>> grants = Map.of(
                Grant.IMPORTS, List.of("dc2"),
                Grant.READS, List.of("/skydns/"),
                Grant.KEYS, List.of("/skydns/org/example/svc/", "/skydns.publishers/"));
        String credentials = TestAgent.addApplication(folder, cluster.endpoint(), "agent", grants);
        client = TestAgent.operator(cluster.endpoint());
        register(
                "orders/instances/a",
                "{host:'10.0.0.1',ports:{http:80,grpc:90},zone:'eu-1a',version:'2.1',"
                        + "tags:['Canary','x.y'],metadata:{node:'web-1'}}");
        register(
                "orders/instances/b",
                "{host:'10.0.0.2',ports:{http:81},zone:'eu-1b',version:'20',weight:40,status:'degraded'}");
        register("orders/instances/c", "{host:'fd00::3',ports:{http:82}}");
        register(
                "orders/instances/d",
                "{host:'10.0.0.4',ports:{http:83},status:'failing',metadata:{health:'disk full'}}");
        try (Client other = Client.connect(remote.endpoint())) {
            other.kv().put("discovery/orders/settings", "{export:true}");
            other.kv().put("discovery/orders/instances/far", "{host:'10.2.0.1',ports:{http:80}}");
        }
        dns = TestAgent.in(folder);
        agent = dns.start(
                cluster.endpoint(),
                credentials,
                "--dns-domain=pharos,consul",
                "--site=dc1",
                "--import=dc2=" + remote.endpoint(),
                "--skydns-domain=example.org",
                "--skydns-publish=svc.example.org");
        dns.awaitAnswer("orders.service.pharos", Type.A, "10.0.0.1", "10.0.0.2");
    }

    @AfterAll
    static void stop() {
        agent.close();
        client.close();
        cluster.close();
        remote.close();
    }

    private static void register(String key, String json) {
        client.kv().put("discovery/" + key, json);
    }

    @Test
    void a_service_has_the_addresses_and_ports_of_the_instances_that_take_calls() throws IOException {
        assertThat(dns.lookUp("ORDERS.service.consul", Type.AAAA)).containsExactly("fd00:0:0:0:0:0:0:3");
        Message srv = dns.ask("_orders._tcp.service.pharos", Type.SRV);
        assertThat(TestAgent.texts(srv, Section.ANSWER))
                .containsExactly(
                        "1 100 80 0a000001.addr.dc1.pharos.",
                        "1 100 82 fd000000000000000000000000000003.addr.dc1.pharos.",
                        "1 20 81 0a000002.addr.dc1.pharos.");
        assertThat(TestAgent.texts(srv, Section.ADDITIONAL))
                .containsExactly("10.0.0.1", "10.0.0.2", "fd00:0:0:0:0:0:0:3");
        assertThat(dns.lookUp("0a000002.addr.dc1.pharos", Type.A)).containsExactly("10.0.0.2");
        assertThat(dns.lookUp("_orders._grpc.pharos", Type.SRV)).containsExactly("1 100 90 0a000001.addr.dc1.pharos.");
        assertThat(dns.lookUp("web-1.node.pharos", Type.A)).containsExactly("10.0.0.1");
        assertThat(dns.lookUp("1.0.0.10.in-addr.arpa", Type.PTR)).containsExactly("web-1.node.dc1.pharos.");
        assertThat(dns.lookUp("2.0.0.10.in-addr.arpa", Type.PTR)).containsExactly("orders.service.dc1.pharos.");
    }

    @Test
    void labels_choose_tags_zones_versions_and_sites() throws IOException {
        for (String filter : List.of("canary", "x.y", "v2", "2.1", "eu-1a", "canary.eu-1a")) {
            assertThat(dns.lookUp(filter + ".orders.service.dc1.pharos", Type.A))
                    .as(filter)
                    .containsExactly("10.0.0.1");
        }
        assertThat(dns.lookUp("canary.eu-1b.orders.service.pharos", Type.A)).containsExactly("NXDOMAIN");
        dns.awaitAnswer("orders.service.dc2.pharos", Type.SRV, "1 100 80 0a020001.addr.dc2.pharos.");
        assertThat(dns.lookUp("orders.service.dc3.pharos", Type.A)).containsExactly("NXDOMAIN");
    }

    @Test
    void why_says_which_instances_are_left_out() throws IOException {
        assertThat(String.join("\n", dns.lookUp("why.eu-1a.orders.service.pharos", Type.TXT)))
                .contains(
                        "a: included, up",
                        "b: excluded, no tag, zone or version eu-1a",
                        "d: excluded, failing (disk full)",
                        "instances: 4");
        assertThat(dns.lookUp("why.orders.service.pharos", Type.A)).containsExactly("NOERROR");
        assertThat(dns.lookUp("why.nothing.service.pharos", Type.TXT)).contains("\"no such service is known\"");
    }

    /** With Consul's minimum of 0, resolvers ask for the missing AAAA record every time (consul#4713). */
    @Test
    void negative_answers_may_be_cached_and_names_on_the_way_exist() throws IOException {
        Map<String, Integer> rcodes = Map.of(
                "nothing.service.pharos",
                Rcode.NXDOMAIN,
                "v2.orders.service.pharos",
                Rcode.NOERROR,
                "service.pharos",
                Rcode.NOERROR,
                "dc1.pharos",
                Rcode.NOERROR,
                "_tcp.service.pharos",
                Rcode.NOERROR);
        for (Map.Entry<String, Integer> name : rcodes.entrySet()) {
            Message response = dns.ask(name.getKey(), Type.AAAA);
            assertThat(response.getRcode()).as(name.getKey()).isEqualTo(name.getValue());
            assertThat(TestAgent.texts(response, Section.AUTHORITY))
                    .singleElement()
                    .asString()
                    .startsWith("ns.pharos.")
                    .endsWith(" 5");
        }
        assertThat(dns.lookUp("pharos", Type.NS)).containsExactly("ns.pharos.");
        assertThat(dns.lookUp("ns.pharos", Type.A)).containsExactly("127.0.0.1");
        assertThat(dns.lookUp("orders.service.pharos", Type.ANY))
                .singleElement()
                .asString()
                .contains("RFC8482");
        assertThat(dns.lookUp("example.com", Type.A)).containsExactly("REFUSED");
        assertThat(dns.lookUp("9.9.9.9.in-addr.arpa", Type.PTR)).containsExactly("REFUSED");
    }

    /**
     * Consul ignores weights in A records (consul#1088). The share is a sixth; the bounds are seven deviations away.
     */
    @Test
    void the_first_address_follows_the_weights() throws IOException {
        int light = 0;
        for (int i = 0; i < 600; i++) {
            light += dns.ask("orders.service.pharos", Type.A)
                            .getSection(Section.ANSWER)
                            .get(0)
                            .rdataToString()
                            .equals("10.0.0.2")
                    ? 1
                    : 0;
        }
        assertThat(light).isBetween(36, 164);
    }

    /**
     * Answers were cut without a flag (consul#788), to nothing (#1931), by type (#17228), and failed over TCP (#3850).
     */
    @Test
    @Tag("long")
    void a_large_service_is_truncated_properly_and_fits_into_tcp() throws IOException {
        for (int batch = 0; batch < 30; batch++) {
            int high = batch;
            client.kv()
                    .commit(Txn.of(IntStream.range(0, 100)
                            .mapToObj(low -> Put.of(
                                    "discovery/big/instances/" + high + "-" + low,
                                    "{host:'fd00::%d:%d',ports:{p:1}}".formatted(high, low)))
                            .toArray(Put[]::new)));
        }
        dns.awaitAnswer(ReverseMap.fromAddress("fd00::29:99").toString(), Type.PTR, "big.service.dc1.pharos.");

        for (int type : List.of(Type.AAAA, Type.SRV, Type.TXT)) {
            for (int size : List.of(512, 1232)) {
                SimpleResolver udp = dns.resolver();
                udp.setIgnoreTruncation(true);
                udp.setEDNS(size == 512 ? null : new OPTRecord(size, 0, 0));
                Message cut = udp.send(TestAgent.question("big.service.pharos", type));
                assertThat(cut.getHeader().getFlag(Flags.TC)).isTrue();
                assertThat(cut.numBytes()).isBetween(size - 110, size);
                assertThat(cut.getOPT() != null).isEqualTo(size > 512);
            }
            Message whole = dns.ask("big.service.pharos", type);
            assertThat(whole.getHeader().getFlag(Flags.TC)).isFalse();
            assertThat(whole.getSection(Section.ANSWER)).hasSize(500);
        }
        client.kv().put("discovery/big/settings", "{'self-preservation':'off'}");
        client.kv().delete(Delete.prefix("discovery/big/instances/"));
        dns.awaitAnswer("big.service.pharos", Type.AAAA, "NXDOMAIN");
    }

    @Test
    void overrides_settings_host_names_and_odd_names_are_followed() throws IOException {
        register("My.Shop/instances/1", "{host:'localhost',ports:{p:1}}");
        register("My.Shop/settings", "{'dns-ttl':'1m'}");
        TestAgent.await(
                () -> assertThat(dns.ask("my.shop.service.pharos", Type.A).getSection(Section.ANSWER))
                        .singleElement()
                        .matches(record ->
                                record.getTTL() == 60 && record.rdataToString().equals("127.0.0.1")));
        assertThat(dns.lookUp("my.shop.service.pharos", Type.SRV)).containsExactly("1 100 1 localhost.");

        register("My.Shop/overrides/1", "{status:'draining'}");
        dns.awaitAnswer("my.shop.service.pharos", Type.A, "NXDOMAIN");
    }

    @Test
    void the_keys_of_skydns_are_answered() throws IOException {
        Map.of(
                        "db/one", "{host:'10.1.0.1',port:5432,ttl:60}",
                        "db/two", "{host:'10.1.0.2',port:5433,priority:20,text:'standby'}",
                        "db/broken", "[",
                        "db2", "{host:'10.1.0.9'}",
                        "www", "{host:'orders.service.pharos'}",
                        "loop", "{host:'loop.example.org'}",
                        "dns/apex/mail", "{host:'mx.example.net',mail:true}")
                .forEach((key, json) -> client.kv().put("/skydns/org/example/" + key, json));
        client.kv().put("/skydns/arpa/in-addr/10/1/0/1", "{host:'one.db.example.org'}");
        dns.awaitAnswer("1.0.1.10.in-addr.arpa", Type.PTR, "one.db.example.org.");

        assertThat(dns.lookUp("db.example.org", Type.SRV))
                .containsExactly("10 100 5432 one.db.example.org.", "20 100 5433 two.db.example.org.");
        assertThat(dns.ask("db.example.org", Type.A).getSection(Section.ANSWER))
                .hasSize(2)
                .allMatch(record -> record.getTTL() == 0);
        assertThat(dns.lookUp("two.*.example.org", Type.A)).containsExactly("10.1.0.2");
        assertThat(dns.lookUp("db.example.org", Type.TXT)).containsExactly("standby");
        assertThat(dns.lookUp("www.example.org", Type.A))
                .containsExactly("10.0.0.1", "10.0.0.2", "orders.service.pharos.");
        assertThat(dns.lookUp("loop.example.org", Type.A)).containsExactly("SERVFAIL");
        assertThat(dns.lookUp("example.org", Type.MX)).containsExactly("10 mx.example.net.");
        assertThat(dns.lookUp("three.db.example.org", Type.A)).containsExactly("NXDOMAIN");
    }

    @Test
    @Tag("long")
    void services_are_published_for_coredns_beside_the_records_of_others() {
        client.kv().put("/skydns/org/example/svc/mail/by-hand", "{host:'10.3.0.9'}");
        client.kv()
                .put(
                        "/skydns/org/example/svc/mail/foreign",
                        "{\"host\":\"10.3.0.9\",\"publisher\":\"discovery@example.org\"}");
        register("mail/instances/10.3.0.1:25", "{host:'10.3.0.1',ports:{smtp:25}}");
        dns.awaitAnswer("mail.svc.example.org", Type.A, "10.3.0.1", "10.3.0.9");

        register("mail/overrides/10.3.0.1:25", "{status:'maintenance'}");
        dns.awaitAnswer("mail.svc.example.org", Type.A, "10.3.0.9");
        assertThat(client.kv().get("/skydns/org/example/svc/mail/foreign")).isPresent();
    }

    @Test
    void damaged_packets_get_an_error_or_nothing_and_never_stop_the_server() throws IOException {
        byte[] valid =
                TestAgent.question("_orders._tcp.service.pharos", Type.SRV).toWire();
        Random random = new Random(7);
        try (DatagramSocket socket = new DatagramSocket(TestAgent.loopback(0))) {
            socket.connect(TestAgent.loopback(dns.dnsPort()));
            socket.setSoTimeout(60_000);
            for (int i = 0; i < 3000; i++) {
                byte[] damaged = Arrays.copyOf(valid, valid.length - 5 + random.nextInt(10));
                random.ints(2, 0, damaged.length).forEach(at -> damaged[at] = (byte) random.nextInt());
                socket.send(new DatagramPacket(damaged, damaged.length));
                if ((damaged[2] & 0x80) == 0) {
                    DatagramPacket response = new DatagramPacket(new byte[512], 512);
                    socket.receive(response);
                    assertThat(Arrays.copyOf(response.getData(), 2)).isEqualTo(Arrays.copyOf(damaged, 2));
                }
            }
        }
        SimpleResolver future = dns.resolver();
        future.setEDNS(new OPTRecord(1232, 0, 1));
        assertThat(future.send(TestAgent.question("orders.service.pharos", Type.A))
                        .getRcode())
                .isEqualTo(Rcode.BADVERS);
    }

    // JNDI takes its settings as a Hashtable, and its DNS provider only returns texts.
    @SuppressWarnings({"JdkObsolete", "BanJNDI"})
    @Test
    @Tag("long")
    void the_jdk_and_dig_understand_the_answers() throws Exception {
        InitialDirContext jndi = new InitialDirContext(new Hashtable<>(Map.of(
                "java.naming.factory.initial",
                "com.sun.jndi.dns.DnsContextFactory",
                "java.naming.provider.url",
                "dns://127.0.0.1:" + dns.dnsPort())));
        assertThat(jndi.getAttributes("_orders._tcp.service.pharos", new String[] {"SRV"})
                        .get("SRV")
                        .size())
                .isEqualTo(3);
        jndi.close();

        String dig = Prerequisites.program("dig").toString();
        for (String transport : List.of("+tcp", "+notcp")) {
            assertThat(TestAgent.run(
                            dig, "@127.0.0.1", "-p", "" + dns.dnsPort(), transport, "v2.orders.service.pharos", "SRV"))
                    .contains("status: NOERROR", "1 100 80 0a000001.addr.dc1.pharos.", "10.0.0.1");
        }
    }

    @Test
    @Tag("long")
    void the_names_above_a_service_with_dots_exist_as_long_as_it_does() throws IOException {
        register("api.shop.eu/instances/1", "{\"host\":\"10.0.9.1\",\"ports\":{\"http\":80}}");
        dns.awaitAnswer("api.shop.eu.service.pharos", Type.A, "10.0.9.1");
        assertThat(dns.lookUp("shop.eu.service.pharos", Type.A)).containsExactly("NOERROR");

        client.kv().delete("discovery/api.shop.eu/instances/1");

        dns.awaitAnswer("shop.eu.service.pharos", Type.A, "NXDOMAIN");
    }
}
