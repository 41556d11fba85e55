package dev.pharos.cli.etcd.v2;

import dev.pharos.cli.etcd.v2.client.V2CallException;
import dev.pharos.cli.etcd.v2.client.V2Client;
import dev.pharos.cli.etcd.v2.client.V2Client.V2ClientOptions;
import dev.pharos.cli.etcd.v2.client.V2Request;
import dev.pharos.cli.etcd.v2.client.V2Response.V2KeysResult;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.await.Await;
import dev.pharos.testkit.etcd.EtcdProcess;
import dev.pharos.testkit.selection.Prerequisites;
import dev.pharos.wire.internal.tls.ClientTls;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A running cluster with the v2 API, of Pharos or of the installed etcd. */
final class V2Cluster implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    enum Server {
        PHAROS,
        ETCD
    }

    private final String url;
    private final Runnable stop;
    private final V2Client client;

    private V2Cluster(String url, Runnable stop) {
        this.url = url;
        this.stop = stop;
        this.client = client(url);
    }

    static V2Client client(String... urls) {
        return new V2Client(new V2ClientOptions(
                List.of(urls),
                new ClientTls(Optional.empty(), Optional.empty(), Optional.empty()),
                "",
                TIMEOUT,
                TIMEOUT,
                TIMEOUT));
    }

    /** Starts one member, named {@code default}, on this data directory. Skips the test if the server is missing. */
    static V2Cluster start(Server server, Path data, String... flags) throws InterruptedException {
        if (server == Server.PHAROS) {
            LocalCluster cluster = LocalCluster.start(
                    data,
                    Stream.concat(Stream.of("--unsafe-no-fsync"), Stream.of(flags))
                            .toArray(String[]::new));
            return new V2Cluster(cluster.clientUrl(), cluster::close);
        }
        EtcdProcess etcd = etcd(data)
                .flags("--heartbeat-interval=10", "--election-timeout=100", "--unsafe-no-fsync")
                .flags(flags)
                .start();
        return new V2Cluster(etcd.clientUrl(), etcd::kill);
    }

    /** Starts the members {@code m0} and {@code m1}, which keep their quorum when a third is added. */
    static V2Cluster startPair(Server server, Path directory) throws InterruptedException {
        String lenient = "--strict-reconfig-check=false";
        if (server == Server.PHAROS) {
            LocalCluster cluster = LocalCluster.start(directory, 2, lenient);
            return new V2Cluster(cluster.clientUrl(), cluster::close);
        }
        List<String> peers = List.of(EtcdProcess.freeUrl(), EtcdProcess.freeUrl());
        List<EtcdProcess> members = new ArrayList<>();
        for (int i = 0; i < peers.size(); i++) {
            members.add(etcd(directory.resolve("m" + i))
                    .peerUrl(peers.get(i))
                    .flags("--name=m" + i, "--initial-cluster=m0=" + peers.get(0) + ",m1=" + peers.get(1), lenient)
                    .launch());
        }
        V2Cluster cluster = new V2Cluster(members.get(0).clientUrl(), () -> members.forEach(EtcdProcess::kill));
        try {
            Await.until(() -> V2Tool.OURS.run(cluster, "cluster-health").status() == 0);
        } catch (AssertionError failure) {
            cluster.close();
            throw failure;
        }
        return cluster;
    }

    static EtcdProcess.Builder etcd(Path data) {
        Prerequisites.appliesOnlyIf(!EtcdProcess.isAtLeast36(), "This etcd has no v2 API.");
        return EtcdProcess.builder(data.resolveSibling(data.getFileName() + "-log"))
                .dataDir(data)
                .flags("--enable-v2");
    }

    String url() {
        return url;
    }

    V2Client client() {
        return client;
    }

    /** @param fields of the form, as {@code name=value} */
    V2KeysResult put(String key, String... fields) throws InterruptedException {
        V2Request request = V2Request.forKey("PUT", key);
        Stream.of(fields).map(field -> field.split("=", 2)).forEach(field -> request.form(field[0], field[1]));
        return client.send(request).event();
    }

    V2KeysResult get(String key) throws InterruptedException {
        return client.send(V2Request.forKey("GET", key)).event();
    }

    V2KeysResult delete(String key) throws InterruptedException {
        return client.send(V2Request.forKey("DELETE", key).query("recursive", "true"))
                .event();
    }

    /** Raises the index of the empty tree to this value, however many changes the start of the server has made. */
    void advanceIndexTo(long index) throws InterruptedException {
        Await.until(() -> {
            try {
                return !client.send(new V2Request("GET", "/version")).body().contains("not_decided");
            } catch (V2CallException notYet) {
                return false;
            }
        });
        Await.until(() -> put("/_index").storeIndex() >= index);
    }

    void awaitWatcher() throws InterruptedException {
        Await.until(() ->
                client.send(new V2Request("GET", "/v2/stats/store")).json().number("watchers") > 0);
    }

    @Override
    public void close() {
        client.close();
        stop.run();
    }
}
