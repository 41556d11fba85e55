package dev.pharos.server.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.google.common.hash.HashCode;
import com.google.common.hash.HashFunction;
import com.google.common.hash.Hashing;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import dev.pharos.kvstore.auth.PasswordHashes;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.runtime.budget.TokenBucket;
import dev.pharos.wire.error.EtcdError;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Checks and hashes passwords on a few threads of its own. Thread-safe.
 *
 * <p>When thousands of clients log in at once, bcrypt runs once per password: identical attempts share one check, and a
 * correct password is cached for a few minutes. The cache holds an HMAC with a random key of this process. Attempts are
 * throttled before the cache lookup, which would otherwise allow guessing at full speed.
 */
final class PasswordVerifier implements AutoCloseable {
    private static final int MAX_WAITING = 256;
    private static final int MAX_CACHED = 10_000;
    private static final Duration CACHE_TTL = Duration.ofMinutes(10);

    /**
     * One attempt to log in.
     *
     * @param hash the user's password hash; empty if there is no such user
     */
    record Attempt(String address, String user, ByteString password, ByteString hash) {}

    private final int cost;
    private final ExecutorService threads;

    /** Separate from the login threads, so that guesses can't prevent an administrator from changing a password. */
    private final ExecutorService newPasswordThread = startThreads(1);

    private final HashFunction hmac;
    private final LoginThrottle perUser = new LoginThrottle(10, Duration.ofSeconds(1));
    private final LoginThrottle perAddress = new LoginThrottle(100, Duration.ofMillis(200));
    private final Map<String, CompletableFuture<Boolean>> attempts = new ConcurrentHashMap<>();
    private final Map<String, CompletableFuture<Boolean>> checks = new ConcurrentHashMap<>();
    private final Cache<String, Boolean> verified = Caffeine.newBuilder()
            .maximumSize(MAX_CACHED)
            .expireAfterWrite(CACHE_TTL)
            .executor(Runnable::run)
            .build();

    PasswordVerifier(int cost, ExecutorService threads) {
        this.cost = cost;
        this.threads = threads;
        byte[] key = new byte[32];
        new SecureRandom().nextBytes(key);
        this.hmac = Hashing.hmacSha256(key);
    }

    /** Starts a verifier that uses half of the processors at most. */
    static PasswordVerifier start(int cost) {
        return new PasswordVerifier(
                cost, startThreads(Math.max(1, Runtime.getRuntime().availableProcessors() / 2)));
    }

    private static ExecutorService startThreads(int count) {
        return new ThreadPoolExecutor(
                count,
                count,
                0,
                TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(MAX_WAITING),
                new DefaultThreadFactory("password-hash", true));
    }

    CompletionStage<ByteString> hash(ByteString password) {
        return CompletableFuture.supplyAsync(() -> PasswordHashes.hash(password, cost), newPasswordThread);
    }

    /** Returns whether the password is correct. Fails after too many failed attempts, or if the queue is full. */
    CompletionStage<Boolean> verify(Attempt attempt) {
        HashCode user = hmac.hashString(attempt.user(), UTF_8);
        String secret = hmac.newHasher()
                .putBytes(user.asBytes())
                .putInt(attempt.hash().size())
                .putBytes(attempt.hash().toByteArray())
                .putBytes(attempt.password().toByteArray())
                .hash()
                .toString();
        return shared(
                attempts,
                attempt.address() + secret,
                () -> throttled(
                        perUser,
                        attempt.address() + user,
                        () -> throttled(perAddress, attempt.address(), () -> check(attempt, secret))));
    }

    private static CompletionStage<Boolean> throttled(
            LoginThrottle throttle, String source, Supplier<CompletionStage<Boolean>> check) {
        long delay = throttle.charge(source);
        Executor turn = delay == 0
                ? Runnable::run
                : CompletableFuture.delayedExecutor(delay, TimeUnit.NANOSECONDS, Runnable::run);
        return CompletableFuture.supplyAsync(check, turn)
                .thenCompose(result -> result)
                .whenComplete((isCorrect, notChecked) -> {
                    if (notChecked != null || isCorrect) {
                        throttle.refund(source);
                    }
                });
    }

    private CompletionStage<Boolean> check(Attempt attempt, String secret) {
        return shared(
                checks,
                secret,
                () -> verified.getIfPresent(secret) != null
                        ? CompletableFuture.completedFuture(true)
                        : CompletableFuture.supplyAsync(() -> compare(attempt, secret), threads));
    }

    private boolean compare(Attempt attempt, String secret) {
        if (attempt.hash().isEmpty()) {
            // Takes as long as a wrong password, so that the time doesn't reveal which users exist.
            PasswordHashes.hash(attempt.password(), cost);
            return false;
        }
        boolean isCorrect = PasswordHashes.matches(attempt.password(), attempt.hash());
        if (isCorrect) {
            verified.put(secret, true);
        }
        return isCorrect;
    }

    /** Starts the work, unless work with the same key is already in progress. */
    private static CompletionStage<Boolean> shared(
            Map<String, CompletableFuture<Boolean>> running, String key, Supplier<CompletionStage<Boolean>> work) {
        CompletableFuture<Boolean> start = new CompletableFuture<>();
        CompletableFuture<Boolean> result = running.computeIfAbsent(
                key,
                absent -> start.thenCompose(started -> work.get())
                        .whenComplete((isCorrect, failure) -> running.remove(key)));
        start.complete(true);
        return result;
    }

    @Override
    public void close() {
        threads.shutdownNow();
        newPasswordThread.shutdownNow();
    }

    /**
     * Limits the rate of failed logins per source, with a token bucket. An attempt is charged before its password is
     * checked, so parallel guesses count too, and a success is refunded. Thread-safe.
     */
    private static final class LoginThrottle {
        private static final Duration MAX_DELAY = Duration.ofSeconds(3);
        private static final int MAX_SOURCES = 10_000;

        private final int burst;
        private final Duration interval;

        @GuardedBy("this")
        private final Cache<String, TokenBucket> buckets = Caffeine.newBuilder()
                .maximumSize(MAX_SOURCES)
                .executor(Runnable::run)
                .build();

        /** Allows {@code burst} failures at once, and then one per interval. */
        LoginThrottle(int burst, Duration interval) {
            this.burst = burst;
            this.interval = interval;
        }

        /**
         * Charges an attempt, and returns how many nanoseconds it must wait.
         *
         * @throws RequestRejectedException if that would be too long; nothing is charged then
         */
        synchronized long charge(String source) {
            long now = System.nanoTime();
            TokenBucket bucket = buckets.get(source, first -> new TokenBucket(burst, (double) interval.toNanos(), now));
            long delay = bucket.nanosUntil(1, now);
            if (delay > MAX_DELAY.toNanos()) {
                throw new RequestRejectedException(
                        EtcdError.TOO_MANY_REQUESTS,
                        "too many failed logins from this address; try again in a few seconds");
            }
            bucket.take(1, now);
            return delay;
        }

        synchronized void refund(String source) {
            TokenBucket bucket = buckets.getIfPresent(source);
            if (bucket != null) {
                bucket.take(-1, System.nanoTime());
            }
        }
    }
}
