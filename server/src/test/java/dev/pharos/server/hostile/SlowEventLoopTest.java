package dev.pharos.server.hostile;

import static dev.pharos.server.hostile.HttpAttack.v2Get;
import static dev.pharos.server.hostile.HttpAttack.v2Put;
import static dev.pharos.server.hostile.SocketIo.say;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.server.chaos.ServerSettings;
import dev.pharos.server.chaos.TestServerProcess;
import dev.pharos.testkit.resource.ResourceStack;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Other threads must not fill the heap with responses while the event loops are too busy to send them. */
@Timeout(300)
@Tag("long")
class SlowEventLoopTest {
    private static final int CLIENTS = 150;

    @Test
    void all_readers_of_a_large_v2_value_are_answered(@TempDir Path folder) throws Exception {
        ServerSettings settings = ServerSettings.in(folder)
                .withJvm("-Xmx192m", "-XX:+ExitOnOutOfMemoryError")
                .failpoint("beforeSendV2Page", "sleep(150)");
        try (ResourceStack resources = new ResourceStack()) {
            TestServerProcess server = resources.push(TestServerProcess.start(settings));
            List<Socket> clients = new ArrayList<>();
            for (int i = 0; i < CLIENTS; i++) {
                clients.add(resources.push(new Socket(
                        InetAddress.getLoopbackAddress(), settings.ports().client())));
            }
            String form = "value=" + "v".repeat(1_400_000);
            Socket writer = clients.remove(0);
            say(writer, v2Put("large?noValueOnSuccess=true", form.length()) + form);
            SocketIo.readHead(writer);

            for (Socket client : clients) {
                say(client, v2Get("large"));
            }

            for (Socket client : clients) {
                assertThat(client.getInputStream().readNBytes(12))
                        .asString()
                        .as(server::describe)
                        .isEqualTo("HTTP/1.1 200");
            }
        }
    }
}
