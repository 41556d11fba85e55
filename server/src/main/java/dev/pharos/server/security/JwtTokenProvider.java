package dev.pharos.server.security;

import static dev.pharos.wire.internal.DetachedFutures.repeat;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import dev.pharos.kvstore.auth.AuthInfo;
import dev.pharos.kvstore.auth.AuthState;
import dev.pharos.server.observation.log.ServerLog;
import dev.pharos.wire.internal.GoDuration;
import dev.pharos.wire.internal.tls.ReloadingFiles;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/**
 * JSON web tokens (JWT) with etcd's claims: {@code username}, {@code revision} and {@code exp}. The options alone
 * decide on the algorithm and the keys; nothing in a token is parsed before its signature is verified.
 *
 * <p>The additional claim {@code credential} is a checksum of the user's salted password hash. It invalidates the token
 * when the password changes or the user is deleted, also for the calls that etcd accepts with an outdated revision.
 * Tokens that etcd or another issuer has signed do not have it. Members of etcd 3.4 have salted each password
 * differently, so the checksum is checked only once the revision is outdated.
 */
final class JwtTokenProvider implements TokenProvider {
    private static final int MAX_CACHED_TOKENS = 10_000;

    private static final String CREDENTIAL = "credential";

    private record Claims(AuthInfo owner, long expirySeconds, OptionalLong credential) {}

    /** The keys with the tokens that they have signed and verified. New keys start with empty caches. */
    private record KeyRing(JwtKeys keys, Cache<Claims, String> signed, Cache<String, Claims> verified) {}

    private final ReloadingFiles<KeyRing> keyRing;
    private final Duration ttl;
    private final Clock clock;

    /** By their claims, because a token has several valid spellings. A user gets at most one token per second. */
    private final Set<Claims> revoked = ConcurrentHashMap.newKeySet();

    /** Its queue is bounded by the number of open calls. */
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("jwt", true));

    /** @throws IllegalArgumentException if a setting or a key can't be used */
    JwtTokenProvider(Map<String, String> settings, Clock clock, ServerLog log) {
        Optional<Path> privateFile =
                Optional.ofNullable(settings.get("priv-key")).map(Path::of);
        Optional<Path> publicFile = Optional.ofNullable(settings.get("pub-key")).map(Path::of);
        String algorithm = settings.getOrDefault("sign-method", "");
        this.ttl = GoDuration.parse(settings.getOrDefault("ttl", "5m"));
        this.clock = clock;
        this.keyRing = new ReloadingFiles<>(
                Stream.concat(privateFile.stream(), publicFile.stream()).toList(),
                () -> new KeyRing(JwtKeys.load(algorithm, privateFile, publicFile), newCache(), newCache()),
                reason -> log.warn("cannot load the changed JWT keys; still using the previous keys")
                        .with("error", reason)
                        .write());
        repeat(thread, keyRing::refresh, 1, 1, TimeUnit.SECONDS);
        repeat(thread, () -> revoked.removeIf(this::hasExpired), 1, 1, TimeUnit.MINUTES);
    }

    private static <K, V> Cache<K, V> newCache() {
        return Caffeine.newBuilder()
                .maximumSize(MAX_CACHED_TOKENS)
                .executor(Runnable::run)
                .build();
    }

    /** The logins of a user within one second have the same claims, and share one signature. */
    @Override
    public CompletionStage<String> issue(String user, AuthState state) {
        Claims claims = new Claims(
                new AuthInfo(user, state.revision()),
                clock.instant().plus(ttl).getEpochSecond(),
                OptionalLong.of(credentialOf(user, state)));
        if (revoked.contains(claims)) {
            return CompletableFuture.supplyAsync(
                            () -> issue(user, state), CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS, thread))
                    .thenCompose(later -> later);
        }
        return CompletableFuture.supplyAsync(
                () -> {
                    KeyRing current = keyRing.refresh();
                    return current.signed().get(claims, same -> sign(claims, current.keys()));
                },
                thread);
    }

    private static long credentialOf(String user, AuthState state) {
        CRC32 checksum = new CRC32();
        state.findUser(user)
                .ifPresent(found -> checksum.update(found.getPassword().asReadOnlyByteBuffer()));
        return checksum.getValue();
    }

    private static String sign(Claims claims, JwtKeys keys) {
        JsonObject payload = new JsonObject();
        claims.credential().ifPresent(checksum -> payload.addProperty(CREDENTIAL, checksum));
        payload.addProperty("exp", claims.expirySeconds());
        payload.addProperty("revision", claims.owner().revision());
        payload.addProperty("username", claims.owner().user());
        String header = "{\"alg\":\"" + keys.algorithm() + "\",\"typ\":\"JWT\"}";
        String content =
                encode(header.getBytes(UTF_8)) + "." + encode(payload.toString().getBytes(UTF_8));
        return content + "." + encode(keys.sign(content.getBytes(US_ASCII)));
    }

    private static String encode(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    @Override
    public Optional<AuthInfo> verify(String token, AuthState state) {
        KeyRing current = keyRing.latest();
        Optional<Claims> claims = Optional.ofNullable(current.verified().getIfPresent(token));
        if (claims.isEmpty()) {
            claims = parse(token, current.keys());
            claims.ifPresent(valid -> current.verified().put(token, valid));
        }
        return claims.filter(valid -> !hasExpired(valid) && !revoked.contains(valid))
                .filter(valid -> valid.credential().isEmpty()
                        || valid.owner().revision() == state.revision()
                        || valid.credential().getAsLong()
                                == credentialOf(valid.owner().user(), state))
                .map(Claims::owner);
    }

    private boolean hasExpired(Claims claims) {
        return clock.instant().getEpochSecond() >= claims.expirySeconds();
    }

    @Override
    public void revoke(String token) {
        parse(token, keyRing.latest().keys()).ifPresent(revoked::add);
    }

    private Optional<Claims> parse(String token, JwtKeys keys) {
        String[] parts = token.split("\\.", -1);
        try {
            if (parts.length != 3
                    || !keys.verifies(
                            (parts[0] + "." + parts[1]).getBytes(US_ASCII),
                            Base64.getUrlDecoder().decode(parts[2]))) {
                return Optional.empty();
            }
            JsonObject payload = decode(parts[1]);
            boolean isEarly = payload.has("nbf")
                    && field(payload, "nbf").getAsLong() > clock.instant().getEpochSecond();
            if (isEarly || !field(decode(parts[0]), "alg").getAsString().equals(keys.algorithm())) {
                return Optional.empty();
            }
            AuthInfo owner = new AuthInfo(
                    field(payload, "username").getAsString(),
                    field(payload, "revision").getAsLong());
            OptionalLong credential = payload.has(CREDENTIAL)
                    ? OptionalLong.of(field(payload, CREDENTIAL).getAsLong())
                    : OptionalLong.empty();
            return Optional.of(new Claims(owner, field(payload, "exp").getAsLong(), credential));
        } catch (IllegalArgumentException | IllegalStateException | JsonParseException malformed) {
            return Optional.empty();
        }
    }

    private static JsonObject decode(String part) {
        return JsonParser.parseString(new String(Base64.getUrlDecoder().decode(part), UTF_8))
                .getAsJsonObject();
    }

    private static JsonPrimitive field(JsonObject object, String name) {
        if (object.get(name) instanceof JsonPrimitive value) {
            return value;
        }
        throw new JsonParseException(name + " is missing");
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
