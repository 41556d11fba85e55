package dev.pharos.server.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.testkit.etcd.EtcdProcess;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

/** A real etcd that forms a cluster with a member of the test: Debian's, or the program in {@code pharos.etcd}. */
final class EtcdMember implements AutoCloseable {

    private final EtcdProcess process;
    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private CompletableFuture<String> asked = CompletableFuture.completedFuture("");

    private EtcdMember(EtcdProcess process) {
        this.process = process;
    }

    /** Starts etcd as member {@code a} of a cluster with {@code b}. */
    static EtcdMember start(Path folder, String clientUrl, String peerUrl, String otherUrl) {
        return new EtcdMember(EtcdProcess.builder(folder)
                .clientUrl(clientUrl)
                .peerUrl(peerUrl)
                .flags("--name=a", "--initial-cluster=a=" + peerUrl + ",b=" + otherUrl)
                .launch());
    }

    /**
     * Returns whether etcd had a leader and could commit at the last check. Doesn't block, because etcd only responds
     * when the other member does.
     */
    boolean isHealthy() {
        assertThat(process.isAlive()).as("etcd runs, see %s", process.log()).isTrue();
        if (!asked.isDone()) {
            return false;
        }
        boolean healthy = !asked.isCompletedExceptionally() && asked.join().contains("\"health\":\"true\"");
        HttpRequest request = HttpRequest.newBuilder(URI.create(process.clientUrl() + "/health"))
                .build();
        asked = client.sendAsync(request, HttpResponse.BodyHandlers.ofString()).thenApply(HttpResponse::body);
        return healthy;
    }

    @Override
    public void close() {
        process.kill();
    }
}
