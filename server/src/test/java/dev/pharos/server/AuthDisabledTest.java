package dev.pharos.server;

import static dev.pharos.server.LocalClusterClient.errorOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.wire.proto.etcdserverpb.AuthDisableRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthEnableRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthGrpc;
import dev.pharos.wire.proto.etcdserverpb.AuthGrpc.AuthBlockingStub;
import dev.pharos.wire.proto.etcdserverpb.AuthStatusRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthStatusResponse;
import dev.pharos.wire.proto.etcdserverpb.AuthenticateRequest;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Requests of the auth service, over gRPC and HTTP, while authentication is disabled. */
class AuthDisabledTest {

    @TempDir
    private Path home;

    private LocalCluster cluster;

    @Test
    void authentication_is_disabled_until_there_is_a_root_user() throws Exception {
        try (LocalCluster started = LocalCluster.start(home);
                LocalClusterClient client = new LocalClusterClient(started)) {
            cluster = started;
            grpc(AuthGrpc.newBlockingStub(client.channel()).withDeadlineAfter(60, TimeUnit.SECONDS));
            http();
        }
    }

    private static void grpc(AuthBlockingStub auth) {
        AuthStatusResponse status = auth.authStatus(AuthStatusRequest.getDefaultInstance());
        assertThat(status.getEnabled()).isFalse();
        assertThat(status.getAuthRevision()).isEqualTo(1);
        assertThat(status.getHeader().getRevision()).isEqualTo(1);
        assertThat(auth.authDisable(AuthDisableRequest.getDefaultInstance()).hasHeader())
                .isTrue();
        assertThat(errorOf(() -> auth.authenticate(
                        AuthenticateRequest.newBuilder().setName("root").build())))
                .isEqualTo("FAILED_PRECONDITION etcdserver: authentication is not enabled");
        assertThat(errorOf(() -> auth.authEnable(AuthEnableRequest.getDefaultInstance())))
                .isEqualTo("FAILED_PRECONDITION etcdserver: root user does not exist");
    }

    private void http() throws Exception {
        assertThat(post("status").body()).contains("\"authRevision\":\"1\"").doesNotContain("enabled");
        assertThat(post("authenticate").statusCode()).isEqualTo(400);
        assertThat(post("authenticate").body()).contains("\"code\":9", "authentication is not enabled");
    }

    private HttpResponse<String> post(String path) throws Exception {
        return HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(URI.create(cluster.clientUrl() + "/v3/auth/" + path))
                                .POST(BodyPublishers.ofString("{}"))
                                .build(),
                        BodyHandlers.ofString());
    }
}
