package dev.pharos.cli.frame;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.cli.frame.output.OutputBuffer;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.testkit.dns.LoopbackNameServer;
import dev.pharos.wire.internal.SrvResolver;
import java.io.ByteArrayOutputStream;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class SrvEndpointDiscoveryTest {
    private static final String SECURE = "_etcd-client-ssl._tcp.example.org";
    private static final String PLAIN = "_etcd-client._tcp.example.org";

    private final LoopbackNameServer dns = LoopbackNameServer.start();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @AfterEach
    void close() {
        dns.close();
    }

    private static ParsedArguments line(String... flags) {
        return ArgumentParser.parse(CommonFlags.FLAGS, List.of(flags));
    }

    private List<String> found(String... flags) {
        return new SrvEndpointDiscovery(SrvResolver.of(dns.place()), new OutputBuffer(err)).endpoints(line(flags));
    }

    @Test
    void secure_endpoints_come_first() {
        dns.add(PLAIN, 1, 0, "m1.example.org", 1)
                .add(SECURE, 2, 0, "m3.example.org", 3)
                .add(SECURE, 1, 0, "m2.example.org", 2);

        assertThat(found("--discovery-srv=example.org"))
                .containsExactly("https://m2.example.org.:2", "https://m3.example.org.:3", "http://m1.example.org.:1");
        assertThat(err.toString(UTF_8)).isEmpty();
    }

    @Test
    void records_for_one_scheme_are_sufficient() {
        dns.add(PLAIN, "m1.example.org", 1);

        assertThat(found("-d", "example.org")).containsExactly("http://m1.example.org.:1");
    }

    @Test
    void the_name_of_the_service_may_have_a_suffix() {
        dns.add("_etcd-client-ssl-blue._tcp.example.org", "m1.example.org", 1)
                .add("_etcd-client-blue._tcp.example.org", "m2.example.org", 2);

        assertThat(found("-d", "example.org", "--discovery-srv-name=blue"))
                .containsExactly("https://m1.example.org.:1", "http://m2.example.org.:2");
    }

    @Test
    void insecure_endpoints_can_be_excluded_with_a_warning() {
        dns.add(PLAIN, "m1.example.org", 1).add(SECURE, "m2.example.org", 2);

        assertThat(found("-d", "example.org", "--insecure-discovery=false"))
                .containsExactly("https://m2.example.org.:2");
        assertThat(err.toString(UTF_8))
                .isEqualTo("ignoring discovered insecure endpoint \"http://m1.example.org.:1\"\n");
    }

    @Test
    void a_domain_without_records_is_an_error() {
        assertThatThrownBy(() -> found("-d", "example.org")).isInstanceOfSatisfying(ExitException.class, exit -> {
            assertThat(exit.status()).isEqualTo(1);
            assertThat(exit.text())
                    .isEqualTo("dns lookup errors: lookup " + SECURE + ": no such host and lookup " + PLAIN
                            + ": no such host");
        });
    }

    @Test
    void without_insecure_discovery_certificates_must_match_the_domain() {
        assertThat(SrvEndpointDiscovery.serverName(line("-d", "example.org", "--insecure-discovery=false")))
                .contains("example.org");
        assertThat(SrvEndpointDiscovery.serverName(line("-d", "example.org"))).isEmpty();
        assertThat(SrvEndpointDiscovery.serverName(line("--insecure-discovery=false")))
                .isEmpty();
    }
}
