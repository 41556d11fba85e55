package dev.pharos.wire.internal.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.testkit.selection.Prerequisites;
import dev.pharos.testkit.tls.TestCertificate;
import dev.pharos.wire.internal.tls.PemFiles.Identity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
@Tag("long")
final class PemFilesTest {
    private static final Path OPENSSL = Path.of("/usr/bin/openssl");
    private static final String SUBJECTS = "dns:localhost";

    private static TestCertificate own;
    private static TestCertificate other;

    @TempDir
    private Path directory;

    @BeforeAll
    static void createCertificates(@TempDir Path shared) throws InterruptedException {
        own = TestCertificate.create(shared, "own");
        other = TestCertificate.create(shared, "other");
    }

    @ParameterizedTest
    @ValueSource(strings = {"RSA", "EC", "Ed25519"})
    void a_pkcs8_key_is_read(String algorithm) throws InterruptedException {
        TestCertificate made = TestCertificate.create(directory, "made", algorithm, SUBJECTS);
        Identity identity = PemFiles.loadIdentity(made.file(), made.key());
        assertThat(identity.chain()).hasSize(1);
        assertThat(identity.key().getFormat()).isEqualTo("PKCS#8");
    }

    @ParameterizedTest
    @CsvSource({"RSA, RSA PRIVATE KEY", "EC, EC PRIVATE KEY"})
    void a_key_in_a_traditional_format_is_read(String algorithm, String title)
            throws IOException, InterruptedException {
        Prerequisites.program(OPENSSL.toString());
        TestCertificate made = TestCertificate.create(directory, "made", algorithm, SUBJECTS);
        Path old = directory.resolve("old.key");
        Process openssl = new ProcessBuilder(
                        OPENSSL.toString(),
                        "pkey",
                        "-traditional",
                        "-in",
                        made.key().toString(),
                        "-out",
                        old.toString())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("said").toFile())
                .start();
        assertThat(openssl.waitFor(60, TimeUnit.SECONDS)).isTrue();
        assertThat(old).content().startsWith("-----BEGIN " + title + "-----");

        Identity expected = PemFiles.loadIdentity(made.file(), made.key());
        assertThat(PemFiles.loadIdentity(made.file(), old).key().getAlgorithm())
                .isEqualTo(expected.key().getAlgorithm());
    }

    @Test
    void text_around_the_pem_blocks_is_ignored() throws IOException {
        Path both = directory.resolve("both");
        Files.writeString(
                both,
                "Bag\n" + Files.readString(own.key()) + "\r\n" + Files.readString(own.file()) + "subject=x\n"
                        + Files.readString(other.file()));
        assertThat(PemFiles.loadIdentity(both, both).chain()).hasSize(2);
        assertThat(PemFiles.loadCertificates(both)).hasSize(2);
    }

    @Test
    void a_key_that_does_not_match_the_certificate_is_rejected() {
        assertThatThrownBy(() -> PemFiles.loadIdentity(own.file(), other.key()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("tls: private key does not match public key");
    }

    @Test
    void unusable_files_are_rejected_with_the_reason() throws IOException {
        Path empty = Files.createFile(directory.resolve("empty"));
        Path torn = Files.writeString(
                directory.resolve("torn"), Files.readString(own.file()).replaceFirst("\n.{20}", "\n"));
        Path odd = Files.writeString(
                directory.resolve("odd"), "-----BEGIN PRIVATE KEY-----\nAAAA\n-----END PRIVATE KEY-----\n");
        assertThatThrownBy(() -> PemFiles.loadCertificates(empty)).hasMessage("no certificate found in " + empty);
        assertThatThrownBy(() -> PemFiles.loadCertificates(directory.resolve("none")))
                .hasMessage("open " + directory.resolve("none") + ": no such file or directory");
        assertThatThrownBy(() -> PemFiles.loadCertificates(directory))
                .hasMessage("read " + directory + ": is a directory");
        assertThatThrownBy(() -> PemFiles.loadCertificates(torn))
                .hasMessageStartingWith("x509: malformed certificate (")
                .hasMessageContaining("reissue it");
        assertThatThrownBy(() -> PemFiles.loadIdentity(own.file(), empty))
                .hasMessage("tls: failed to find any PEM data in key input");
        assertThatThrownBy(() -> PemFiles.loadIdentity(own.file(), odd)).hasMessage("tls: failed to parse private key");
    }
}
