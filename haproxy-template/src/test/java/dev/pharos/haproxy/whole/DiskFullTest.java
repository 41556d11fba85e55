package dev.pharos.haproxy.whole;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.discovery.DiscoveryClient;
import dev.pharos.discovery.registration.Registration;
import dev.pharos.discovery.registration.RegistrationRequest;
import dev.pharos.haproxy.rig.RealHaproxy;
import dev.pharos.haproxy.rig.TemplateProcess;
import dev.pharos.haproxy.rig.TestWebServer;
import dev.pharos.haproxy.rig.Traffic;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.disk.SmallDisk;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Fills the disk with the configuration, while HAProxy uses prepared server slots because it can't add servers. */
@Timeout(300)
@Tag("long")
final class DiskFullTest {
    private static final String SERVICE = "orders";

    @TempDir
    private Path folder;

    private static RegistrationRequest offer(TestWebServer server) {
        return RegistrationRequest.of(SERVICE)
                .withId(server.name())
                .withHost("127.0.0.1")
                .withPort("http", server.port());
    }

    @Test
    void spare_servers_are_filled_as_soon_as_there_is_room_on_the_disk() throws Exception {
        RealHaproxy.program();
        try (SmallDisk disk = SmallDisk.mount(folder.resolve("home"), 200 << 10);
                LocalCluster cluster = LocalCluster.start(folder.resolve("server"));
                DiscoveryClient discovery = DiscoveryClient.connect(cluster.endpoint());
                TestWebServer a = TestWebServer.start("a");
                TestWebServer b = TestWebServer.start("b");
                Registration first = discovery.register(offer(a));
                TemplateProcess process =
                        TemplateProcess.start(disk.path(), cluster.endpoint(), "--static-servers", "--set=slots=10")) {
            process.awaitServers(SERVICE, Set.of("a"));
            try (Traffic traffic = Traffic.start(process.port(), SERVICE, 4)) {
                Path filling = disk.fill();
                Registration second = discovery.register(offer(b));
                process.awaitStatus("No space left on device");
                assertThat(process.visit(SERVICE)).containsExactly("a");
                process.awaitAgreement();

                Files.delete(filling);
                process.awaitServers(SERVICE, Set.of("a", "b"));
                process.awaitLog("2 servers changed without a reload");
                process.awaitAgreement();
                assertThat(traffic.failures()).isEmpty();
                second.close();
            }
            assertThat(first.instance().id()).isEqualTo("a");
        }
    }
}
