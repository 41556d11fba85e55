package dev.pharos.server.several;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.server.blackbox.MemoryFolder;
import dev.pharos.server.chaos.ServerSettings;
import dev.pharos.server.several.ClusterProcessMember.Program;
import dev.pharos.testkit.dns.LoopbackNameServer;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests members that find each other through DNS records. The records contain host names, while the members' own URLs
 * contain IP addresses.
 */
@Timeout(180)
@Tag("long")
class DnsDiscoveryTest {
    private static final String SERVICE = "_etcd-server-test._tcp.cluster.example.org";

    private final LoopbackNameServer dns = LoopbackNameServer.start();
    private final List<ClusterProcessMember> members = new ArrayList<>();

    @TempDir(factory = MemoryFolder.class)
    private Path folder;

    @BeforeEach
    void make() {
        for (String name : List.of("a", "b", "c")) {
            members.add(new ClusterProcessMember(
                    Program.PHAROS,
                    name,
                    ServerSettings.in(folder.resolve(name))
                            .withJvm("-Dpharos.name-servers=" + dns.place())
                            .withFlags("--discovery-srv=cluster.example.org", "--discovery-srv-name=test")));
        }
    }

    @AfterEach
    void close() {
        members.forEach(ClusterProcessMember::close);
        dns.close();
    }

    private static int port(ClusterProcessMember member) {
        return URI.create(member.peerUrl()).getPort();
    }

    @Test
    void three_members_find_each_other_and_need_no_records_afterwards() {
        members.forEach(member -> dns.add(SERVICE, "localhost", port(member)));
        members.forEach(member -> member.launch("", "new"));
        members.forEach(ClusterProcessMember::awaitReady);

        var listed = members.get(0).members();
        assertThat(listed).extracting(each -> each.getName()).containsExactlyInAnyOrder("a", "b", "c");
        assertThat(listed).allSatisfy(each -> assertThat(each.getPeerURLs(0)).startsWith("http://localhost:"));
        assertThat(members.get(1).members()).isEqualTo(listed);
        long unused = Await.answer("a put", () -> members.get(2).put("key", "value"));

        dns.close();
        ClusterProcessMember restarted = members.get(0);
        assertThat(restarted.process().terminate()).isEqualTo(143);
        restarted.restart();
        assertThat(restarted.get("key")).isEqualTo("value");
    }

    @Test
    void a_member_without_a_record_does_not_start_and_says_why() {
        ClusterProcessMember left = members.get(0);
        members.subList(1, 3).forEach(member -> dns.add(SERVICE, "localhost", port(member)));
        left.launch("", "new");
        assertThat(left.process().awaitEnd()).isEqualTo(1);
        assertThat(left.process().tail())
                .anyMatch(line -> line.contains("discovery failed")
                        && line.contains("cannot find local etcd member \\\"a\\\" in SRV records"));
    }
}
