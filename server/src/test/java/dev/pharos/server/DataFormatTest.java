package dev.pharos.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonParser;
import dev.pharos.kvstore.datadir.DataDir;
import dev.pharos.server.embedded.LocalCluster;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Starts this build on the data directories of earlier builds and of etcd, which are in {@code data-dirs}. When you
 * raise {@link DataDir#FORMAT}, add one, as {@code docs/internals/releasing.md} says.
 */
@Timeout(60)
final class DataFormatTest {
    @TempDir
    private Path folder;

    static IntStream formats() {
        return IntStream.rangeClosed(1, DataDir.FORMAT);
    }

    private void unpack(String name) throws IOException {
        try (ZipInputStream zip =
                new ZipInputStream(getClass().getResourceAsStream("/data-dirs/" + name + "-killed.zip"))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                if (!entry.isDirectory()) {
                    Files.createDirectories(folder.resolve(entry.getName()).getParent());
                    Files.copy(zip, folder.resolve(entry.getName()));
                }
            }
        }
    }

    private static String post(LocalCluster cluster, String path, String token, String json) throws Exception {
        return HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(URI.create(cluster.clientUrl() + path))
                                .header(token.isEmpty() ? "Accept" : "Authorization", token.isEmpty() ? "*/*" : token)
                                .POST(BodyPublishers.ofString(json))
                                .build(),
                        BodyHandlers.ofString())
                .body();
    }

    @ParameterizedTest
    @MethodSource("formats")
    void a_killed_member_of_each_format_has_its_history_leases_and_users(int format) throws Exception {
        unpack("format-" + format);
        try (LocalCluster cluster = LocalCluster.start(folder)) {
            String login = post(cluster, "/v3/auth/authenticate", "", "{\"name\":\"root\",\"password\":\"secret\"}");
            String token =
                    JsonParser.parseString(login).getAsJsonObject().get("token").getAsString();
            assertThat(post(cluster, "/v3/maintenance/hashkv", token, "{}"))
                    .contains("\"hash\":926112431", "\"revision\":\"16\"");
            assertThat(post(cluster, "/v3/lease/leases", token, "{}")).containsOnlyOnce("\"ID\"");
        }
        assertThat(folder.resolve("member/format")).hasContent(Integer.toString(DataDir.FORMAT));
    }

    /** The hash and the revision are those that etcd 3.4.23 reported just before it was killed. */
    @Test
    void a_killed_etcd_is_taken_over_with_its_history_and_leases() throws Exception {
        unpack("etcd-3.4");
        try (LocalCluster cluster = LocalCluster.start(folder)) {
            assertThat(post(cluster, "/v3/maintenance/hashkv", "", "{}"))
                    .contains("\"hash\":480408497", "\"revision\":\"12\"");
            assertThat(post(cluster, "/v3/lease/leases", "", "{}")).containsOnlyOnce("\"ID\"");
        }
    }

    @Test
    void a_newer_format_is_rejected_before_anything_is_changed() throws Exception {
        unpack("format-1");
        Files.writeString(folder.resolve("member/format"), DataDir.FORMAT + 1 + "\n");
        Map<Path, FileTime> before = times();
        assertThatThrownBy(() -> LocalCluster.start(folder))
                .hasMessageContaining("has the data format " + (DataDir.FORMAT + 1))
                .hasMessageContaining("Start the newer version again");
        assertThat(times()).isEqualTo(before);
    }

    private Map<Path, FileTime> times() throws IOException {
        Map<Path, FileTime> times = new HashMap<>();
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.toList()) {
                times.put(file, Files.getLastModifiedTime(file));
            }
        }
        return times;
    }
}
