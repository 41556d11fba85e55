package dev.pharos.raft.storage;

import dev.pharos.testkit.etcd.EtcdProcess;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A real etcd with one member on loopback ports. It is used through its JSON gateway. */
final class EtcdGateway implements AutoCloseable {
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private final EtcdProcess process;

    private EtcdGateway(EtcdProcess process) {
        this.process = process;
    }

    /** Starts a member that takes a snapshot after every few entries, and waits until it is ready. */
    static EtcdGateway start(Path dataDir, int peerPort) throws InterruptedException {
        return new EtcdGateway(EtcdProcess.builder(dataDir.getParent())
                .dataDir(dataDir)
                .peerUrl("http://127.0.0.1:" + peerPort)
                .flags("--snapshot-count=50")
                .start());
    }

    /** The ids and the term from the response to a put. */
    record Header(long memberId, long clusterId, long term) {}

    Header put(String key, String value) throws IOException, InterruptedException {
        String answer = post("/v3/kv/put", "{\"key\":\"" + base64(key) + "\",\"value\":\"" + base64(value) + "\"}");
        return new Header(
                Long.parseUnsignedLong(field(answer, "member_id")),
                Long.parseUnsignedLong(field(answer, "cluster_id")),
                Long.parseUnsignedLong(field(answer, "raft_term")));
    }

    String get(String key) throws IOException, InterruptedException {
        String answer = post("/v3/kv/range", "{\"key\":\"" + base64(key) + "\"}");
        return new String(Base64.getDecoder().decode(field(answer, "value")), StandardCharsets.UTF_8);
    }

    /** Kills the process like {@code kill -9}. */
    void kill() {
        process.kill();
    }

    @Override
    public void close() {
        kill();
    }

    private String post(String path, String json) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(process.clientUrl() + path))
                .POST(HttpRequest.BodyPublishers.ofString(json))
                .build();
        HttpResponse<String> response = HTTP.send(request, HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() != 200) {
            throw new IOException(path + " answered " + response.statusCode() + " " + response.body());
        }
        return response.body();
    }

    private static String field(String json, String name) throws IOException {
        Matcher found = Pattern.compile("\"" + name + "\":\"([^\"]*)\"").matcher(json);
        if (!found.find()) {
            throw new IOException("no " + name + " in " + json);
        }
        return found.group(1);
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }
}
