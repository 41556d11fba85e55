package dev.pharos.agent.listen;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pharos.wire.tls.PemFiles;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Creates a self-signed certificate with the JDK's {@code keytool}, because the JDK has no API for it. */
public final class SelfSignedCertificate {
    /** The key store exists only for a moment, in a private folder. */
    private static final String PASSWORD = "temporary";

    private static final String ALIAS = "agent";
    private static final int TIMEOUT_SECONDS = 60;
    private static final int DAYS_OF_YEAR = 365;

    private SelfSignedCertificate() {}

    /**
     * Writes two PEM files into one folder, unless they exist and haven't expired. They name loopback and an address.
     */
    public static void ensure(Path certificate, Path key, InetAddress address, int years) throws IOException {
        if (Files.exists(certificate)
                && PemFiles.loadCertificates(certificate)[0]
                        .getNotAfter()
                        .toInstant()
                        .isAfter(Instant.now())) {
            return;
        }
        Path store = key.resolveSibling("new.p12");
        try {
            Files.createDirectories(
                    key.toAbsolutePath().getParent(),
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            Files.deleteIfExists(store);
            runKeytool(store, address, years);
            KeyStore keys = KeyStore.getInstance(store.toFile(), PASSWORD.toCharArray());
            writePem(
                    key,
                    "PRIVATE KEY",
                    keys.getKey(ALIAS, PASSWORD.toCharArray()).getEncoded());
            writePem(certificate, "CERTIFICATE", keys.getCertificate(ALIAS).getEncoded());
            Files.delete(store);
        } catch (IOException | GeneralSecurityException failure) {
            throw new IOException(
                    "--auto-tls can't create " + certificate + " (" + failure + "); use --cert-file and --key-file",
                    failure);
        }
    }

    private static void runKeytool(Path store, InetAddress address, int years) throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
        command.addAll(List.of("-genkeypair", "-keyalg", "EC", "-alias", ALIAS, "-dname", "O=Pharos agent"));
        command.addAll(List.of("-keystore", store.toString(), "-storepass", PASSWORD));
        command.addAll(List.of("-validity", Long.toString((long) DAYS_OF_YEAR * years)));
        command.addAll(List.of("-ext", "san=dns:localhost,ip:127.0.0.1,ip:::1,ip:" + address.getHostAddress()));
        Process keytool = new ProcessBuilder(command).redirectErrorStream(true).start();
        try {
            if (!keytool.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                throw new IOException("keytool doesn't finish");
            }
            if (keytool.exitValue() != 0) {
                throw new IOException(new String(keytool.getInputStream().readAllBytes(), UTF_8).strip());
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for keytool");
        } finally {
            keytool.destroyForcibly();
        }
    }

    private static void writePem(Path file, String label, byte[] content) throws IOException {
        String lines = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content);
        Files.writeString(file, "-----BEGIN " + label + "-----\n" + lines + "\n-----END " + label + "-----\n");
    }
}
