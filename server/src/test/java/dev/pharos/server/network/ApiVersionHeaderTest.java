package dev.pharos.server.network;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.server.chaos.WireBytes;
import dev.pharos.server.embedded.LocalCluster;
import java.net.URI;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** gRPC's clients refuse to send such a header, so the test writes the frames itself. */
final class ApiVersionHeaderTest {

    @Test
    void a_version_that_is_not_utf_8_is_rejected(@TempDir Path folder) throws Exception {
        WireBytes call = new WireBytes()
                .http2()
                .call(1, "/etcdserverpb.KV/Range", new WireBytes().header("client-api-version", "\u00ff"));
        try (LocalCluster cluster = LocalCluster.start(folder);
                RawConnection client = new RawConnection(
                        URI.create("http://" + cluster.endpoint()).getPort())) {
            assertThat(client.send(call.bytes()).readThrough("api version")).endsWith("invalid client api version");
        }
    }
}
