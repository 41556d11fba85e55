package dev.pharos.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PasswordsTest {
    @TempDir
    private Path folder;

    private static void assertHidden(ConfigResult result) {
        Object shown = result instanceof ConfigResult.Options options ? options.notices() : result;
        assertThat(shown.toString()).doesNotContain("s3cret");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--discovery-password=s3cret",
                "-discovery-password s3cret=s3cret",
                "--discovery-user=root:s3cret",
                "--discovery-user root:s3cret",
                "--listen-client-urls http://root:s3cret@host",
                "--listen-client-urls=http://root:s3cret/s3cret@host:1",
                "--initial-cluster=default=http://root:s3cret@host:1",
                "--initial-cluster=default=http://root:s3cret,s3cret/s3cret@host:1",
                "--discovery-token=t --discovery-endpoints=root:s3cret@host:1"
            })
    void the_log_has_no_password_from_the_arguments(String line) {
        assertHidden(TestConfigReader.read(Map.of(), line.split(" ", -1)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"ETCD_DISCOVERY_USER", "ETCD_ROOT_PASSWORD", "ETCD_LISTEN_PEER_URLS"})
    void the_log_has_no_password_from_a_variable(String name) {
        assertHidden(TestConfigReader.read(Map.of(name, "http://root:s3cret@host:1")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"password: 's3cret", "password: *s3cret"})
    void the_log_has_no_password_from_a_malformed_file(String text) throws IOException {
        assertHidden(TestConfigReader.rejected("--config-file=" + Files.writeString(folder.resolve("file"), text)));
    }

    @Test
    void the_name_of_a_member_may_have_an_at_sign() {
        String flag = "--initial-cluster=etcd@a=http://localhost:2380,etcd@b=http://localhost:2381";
        assertThat(TestConfigReader.read(Map.of(), "--name=etcd@a", flag)).isInstanceOf(ConfigResult.Options.class);
        assertThat(Passwords.hideInUrls(flag)).isEqualTo(flag);
    }

    @Test
    void the_password_can_be_in_a_file() throws IOException {
        String flag = "--discovery-password-file=" + folder.resolve("file");
        assertThat(TestConfigReader.error(TestConfigReader.rejected(flag))).startsWith("cannot read");
        Files.writeString(folder.resolve("file"), "two words\n");
        assertThat(TestConfigReader.options(flag)
                        .bootstrap()
                        .discovery()
                        .credentials()
                        .password())
                .isEqualTo("two words");
    }
}
