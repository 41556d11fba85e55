package dev.pharos.server.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.pharos.kvstore.auth.AuthInfo;
import dev.pharos.kvstore.auth.AuthState;
import dev.pharos.server.config.resources.ResourceCloser;
import dev.pharos.server.observation.log.ServerLog;
import dev.pharos.testkit.await.Await;
import dev.pharos.wire.proto.authpb.User;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("long")
class JwtTokenProviderTest {
    private static final AuthState STATE = new AuthState(true, 7, Map.of(), Map.of());
    private static final Clock CLOCK = Clock.fixed(Instant.ofEpochSecond(1_000), ZoneOffset.UTC);

    @TempDir
    private Path folder;

    private final ResourceCloser resources = new ResourceCloser();

    @AfterEach
    void stop() {
        resources.close();
    }

    private Map<String, String> newKeys(String method, String algorithm) throws Exception {
        KeyPair keys = KeyPairGenerator.getInstance(algorithm).generateKeyPair();
        return Map.of(
                "sign-method",
                method,
                "priv-key",
                pem("PRIVATE", keys.getPrivate().getEncoded()),
                "pub-key",
                pem("PUBLIC", keys.getPublic().getEncoded()));
    }

    private String pem(String kind, byte[] key) throws IOException {
        String text = "-----BEGIN %s KEY-----\n%s\n-----END %s KEY-----\n"
                .formatted(kind, Base64.getMimeEncoder().encodeToString(key), kind);
        return Files.writeString(Files.createTempFile(folder, kind, ".pem"), text)
                .toString();
    }

    private JwtTokenProvider provider(Map<String, String> settings) {
        return resources.register(new JwtTokenProvider(settings, CLOCK, ServerLog.silent()));
    }

    private static String issue(JwtTokenProvider provider) {
        return provider.issue("app", STATE).toCompletableFuture().join();
    }

    private static String forge(String alg, String claims, JwtKeys keys) {
        Base64.Encoder base64 = Base64.getUrlEncoder().withoutPadding();
        String content = Stream.of("{'alg':'" + alg + "'}", claims)
                .map(json -> base64.encodeToString(json.replace('\'', '"').getBytes(UTF_8)))
                .collect(Collectors.joining("."));
        return content + "." + base64.encodeToString(keys.sign(content.getBytes(UTF_8)));
    }

    @ParameterizedTest
    @CsvSource({"RS256,RSA", "PS512,RSA", "ES256,EC", "EdDSA,Ed25519", "HS384,EC"})
    void a_token_is_valid_only_with_its_key(String method, String algorithm) throws Exception {
        Map<String, String> keys = newKeys(method, algorithm);
        String token = issue(provider(Map.of("sign-method", method, "priv-key", keys.get("priv-key"))));

        assertThat(provider(keys).verify(token, STATE)).contains(new AuthInfo("app", 7));
        assertThat(provider(newKeys(method, algorithm)).verify(token, STATE)).isEmpty();
    }

    /** Members of etcd 3.4 each salt a password by themselves, and their data directories keep those hashes. */
    @Test
    void a_member_with_another_hash_of_the_password_accepts_a_current_token() throws Exception {
        JwtTokenProvider provider = provider(newKeys("ES256", "EC"));
        Map<String, User> users = Map.of(
                "app",
                User.newBuilder()
                        .setPassword(ByteString.copyFromUtf8("other salt"))
                        .build());

        assertThat(provider.verify(issue(provider), new AuthState(true, 7, users, Map.of())))
                .isPresent();
        assertThat(provider.verify(issue(provider), new AuthState(true, 8, users, Map.of())))
                .isEmpty();
    }

    @Test
    void expired_incomplete_and_confused_tokens_are_rejected() throws Exception {
        Map<String, String> settings = newKeys("RS256", "RSA");
        JwtTokenProvider provider = provider(settings);
        JwtKeys keys = JwtKeys.load("RS256", Optional.of(Path.of(settings.get("priv-key"))), Optional.empty());
        JwtKeys publicKeyAsSecret =
                JwtKeys.load("HS256", Optional.of(Path.of(settings.get("pub-key"))), Optional.empty());
        String claims = "{'username':'root','revision':7,'exp':1001}";

        assertThat(provider.verify(forge("RS256", claims, keys), STATE)).isPresent();
        assertThat(List.of(
                        forge("RS256", claims.replace("1001", "1000"), keys),
                        forge("RS256", claims.replace("exp", "x"), keys),
                        forge("RS256", claims.replace("'root'", "null"), keys),
                        forge("RS256", claims.replace("7", "'x'"), keys),
                        forge("RS256", "[]", keys),
                        forge("HS256", claims, publicKeyAsSecret),
                        forge("none", claims, keys),
                        forge("none", claims, keys).replaceAll("[^.]*$", ""),
                        "..",
                        "a.b.!"))
                .allMatch(token -> provider.verify(token, STATE).isEmpty());
    }

    @Test
    void keys_are_replaced_with_an_overlap() throws Exception {
        Map<String, String> used = newKeys("ES256", "EC");
        Map<String, String> next = newKeys("ES256", "EC");
        Path publicKeys = Path.of(used.get("pub-key"));
        JwtTokenProvider provider = provider(used);
        String old = issue(provider);

        Files.writeString(publicKeys, Files.readString(Path.of(next.get("pub-key"))), StandardOpenOption.APPEND);
        Files.move(Path.of(next.get("priv-key")), Path.of(used.get("priv-key")), StandardCopyOption.ATOMIC_MOVE);
        String renewed = issue(provider);
        assertThat(provider.verify(old, STATE)).isPresent();

        Files.move(Path.of(next.get("pub-key")), publicKeys, StandardCopyOption.ATOMIC_MOVE);
        Await.until("the old key is gone", () -> provider.verify(old, STATE).isEmpty());
        assertThat(provider.verify(renewed, STATE)).isPresent();
    }

    @Test
    void unusable_keys_are_explained() throws Exception {
        Map<String, String> keys = newKeys("RS256", "EC");

        assertThatThrownBy(() -> provider(keys)).hasMessageContaining("cannot be used with sign-method RS256");
        assertThatThrownBy(() -> provider(Map.of("sign-method", "none"))).hasMessageContaining("is unknown");
        assertThatThrownBy(() -> issue(provider(Map.of("sign-method", "ES256", "pub-key", keys.get("pub-key")))))
                .hasMessageContaining("verify-only");
    }
}
