package dev.pharos.server.security;

import com.google.protobuf.ByteString;
import dev.pharos.kvstore.apply.AppliedResult;
import dev.pharos.kvstore.auth.AuthInfo;
import dev.pharos.kvstore.auth.AuthState;
import dev.pharos.kvstore.auth.PasswordHashes;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.kvstore.operations.AuthOperations;
import dev.pharos.kvstore.operations.MemberContext;
import dev.pharos.runtime.process.LogThrottle;
import dev.pharos.server.config.SecurityOptions;
import dev.pharos.server.config.SecurityOptions.TokenOptions;
import dev.pharos.server.config.SecuritySetupException;
import dev.pharos.server.config.resources.MemberMemoryPlan;
import dev.pharos.server.network.http.HttpServerExchange;
import dev.pharos.server.network.tls.CertificateNames;
import dev.pharos.server.observation.log.ServerLog;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.CallHeaders;
import dev.pharos.wire.internal.FairBudget;
import dev.pharos.wire.internal.FairBudget.Account;
import dev.pharos.wire.internal.Tenant;
import dev.pharos.wire.proto.authpb.User;
import dev.pharos.wire.proto.etcdserverpb.AuthenticateRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthenticateResponse;
import dev.pharos.wire.proto.etcdserverpb.InternalRaftRequest;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.inprocess.InProcessSocketAddress;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Clock;
import java.util.Base64;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** Authenticates clients: logs users in, and reads the token or the certificate of each call. Thread-safe. */
public final class Authenticator implements AutoCloseable {
    /** Carries the client's address. The gateway always overwrites it; on other calls it must not be trusted. */
    public static final Metadata.Key<String> CLIENT_ADDRESS = header("pharos-client-address");

    private static final Metadata.Key<String> TOKEN = header("token");
    private static final Metadata.Key<String> AUTHORIZATION = header("authorization");
    private static final String BEARER = "Bearer ";

    private static final int LOGIN_OVERHEAD_BYTES = 2048;

    private final FairBudget loginMemory;
    private final MemberContext member;
    private final TokenProvider tokens;
    private final PasswordVerifier passwords;
    private final boolean trustsCommonNames;
    private final boolean rejectsEmptyPasswords;
    private final ServerLog log;
    private final LogThrottle failureLog = new LogThrottle();

    /**
     * Creates the authenticator.
     *
     * @throws SecuritySetupException if the JWT keys can't be used
     */
    public Authenticator(MemberContext member, SecurityOptions options, MemberMemoryPlan memory, ServerLog log) {
        this.loginMemory = memory.logins();
        this.member = member;
        this.log = log;
        TokenOptions token = options.auth().token();
        try {
            this.tokens = token.kind().equals("jwt")
                    ? new JwtTokenProvider(token.settings(), Clock.systemUTC(), log)
                    : new SimpleTokenProvider(member, options.auth().simpleTokenTtl(), memory);
        } catch (IllegalArgumentException unusable) {
            throw new SecuritySetupException("--auth-token", unusable);
        }
        this.passwords = PasswordVerifier.start(options.auth().bcryptCost());
        this.rejectsEmptyPasswords = options.auth().rejectsEmptyPasswords();
        this.trustsCommonNames = options.client().callers().mustHaveCertificate();
    }

    private static Metadata.Key<String> header(String name) {
        return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
    }

    /** Reads the credentials of a call. Calls of the JSON gateway have no TLS session, so only their token counts. */
    public ClientCredentials credentialsOf(Attributes connection, Metadata headers) {
        SocketAddress remote = connection.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
        String forwarded = remote instanceof InProcessSocketAddress ? headers.get(CLIENT_ADDRESS) : null;
        // A proxy sends this header so that its callers don't get the permissions of its certificate.
        return credentials(
                tokenOf(headers),
                headers.containsKey(CallHeaders.PROXIED) ? null : connection.get(Grpc.TRANSPORT_ATTR_SSL_SESSION),
                () -> forwarded != null ? forwarded : addressText(remote));
    }

    private static String tokenOf(Metadata headers) {
        return Objects.requireNonNullElse(headers.get(headers.containsKey(TOKEN) ? TOKEN : AUTHORIZATION), "");
    }

    /** Returns who is charged for the call that the JSON gateway makes with these headers. */
    public Tenant tenantOfGatewayCall(Metadata headers) {
        return credentials(tokenOf(headers), null, () -> String.valueOf(headers.get(CLIENT_ADDRESS)))
                .tenant(member.auth());
    }

    /** Reads the credentials of an HTTP request. Its header {@code Authorization} takes the place of the token. */
    public ClientCredentials credentialsOf(HttpServerExchange exchange) {
        return credentials(
                exchange.head().header("Authorization").orElse(""),
                exchange.tlsSession().orElse(null),
                () -> addressText(exchange.remoteAddress()));
    }

    private ClientCredentials credentials(String token, @Nullable SSLSession session, Supplier<String> address) {
        return new ClientCredentials(
                tokens,
                token.startsWith(BEARER) ? token.substring(BEARER.length()) : token,
                session == null || !trustsCommonNames ? "" : CertificateNames.commonName(session),
                address);
    }

    /** Whether the certificate of a connection names a user, which is only honoured over gRPC. */
    public boolean namesUser(SSLSession session) {
        return trustsCommonNames
                && member.auth().isEnabled()
                && !CertificateNames.commonName(session).isEmpty();
    }

    /** Checks a password against the cluster's current state, and returns a token. */
    public CompletionStage<AuthenticateResponse> logIn(AuthenticateRequest request, String address) {
        AuthOperations.requireSmall(request);
        String name = request.getName();
        ByteString password = PasswordHashes.truncate(request.getPasswordBytes());
        Account memory = reserveLogin(name, address);
        return member.reads()
                .confirm()
                .thenCompose(
                        confirmed -> logIn(new PasswordVerifier.Attempt(address, name, password, passwordHashOf(name))))
                .whenComplete((token, failure) -> memory.close())
                .thenApply(token -> AuthenticateResponse.newBuilder()
                        .setHeader(member.header())
                        .setToken(token)
                        .build());
    }

    /** Revokes a token on this member at once, and on the other members through the log. Ignores an invalid token. */
    public CompletionStage<?> logOut(String token) {
        Optional<AuthInfo> owner = tokens.verify(token, member.auth());
        if (owner.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        tokens.revoke(token);
        return member.ownWrites().announceLogout(owner.get().user(), SimpleTokenProvider.randomLetters(), token);
    }

    /** The users of an address divide its share, so that a fleet with a wrong password leaves room for the others. */
    private Account reserveLogin(String name, String address) {
        Account memory = loginMemory.open(new Tenant(Tenant.Kind.ADDRESS, address), name);
        if (!memory.tryCharge(LOGIN_OVERHEAD_BYTES + 2L * name.length())) {
            throw new RequestRejectedException(
                    EtcdError.TOO_MANY_REQUESTS, "too many logins from " + address + " are in progress");
        }
        return memory;
    }

    /**
     * Returns whether a password matches a hash, with the same cache and the same throttling as a login.
     *
     * @param hash empty if there is no such user
     */
    public CompletionStage<Boolean> checkPassword(String name, ByteString password, ByteString hash, String address) {
        var attempt = new PasswordVerifier.Attempt(address, name, PasswordHashes.truncate(password), hash);
        Account memory = reserveLogin(name, address);
        return passwords.verify(attempt).whenComplete((isCorrect, failure) -> {
            memory.close();
            if (failure == null && !isCorrect) {
                logFailure(attempt);
            }
        });
    }

    private CompletionStage<String> logIn(PasswordVerifier.Attempt attempt) {
        return passwords
                .verify(attempt)
                .thenCompose(isCorrect -> {
                    if (!isCorrect
                            || (rejectsEmptyPasswords && attempt.password().isEmpty())) {
                        throw failed(attempt);
                    }
                    return tokens.issue(attempt.user(), member.auth());
                })
                .thenApply(token -> {
                    // A token that was issued after a change of the password must not reach the owner of the old one.
                    if (!member.auth().hasPassword(attempt.user(), attempt.hash())) {
                        throw failed(attempt);
                    }
                    return token;
                });
    }

    private ByteString passwordHashOf(String name) {
        AuthState state = member.auth();
        if (!state.isEnabled()) {
            throw new RequestRejectedException(EtcdError.AUTH_NOT_ENABLED);
        }
        User user = state.findUser(name).orElse(User.getDefaultInstance());
        if (user.getOptions().getNoPassword()) {
            throw new RequestRejectedException(EtcdError.PASSWORD_FOR_NO_PASSWORD_USER);
        }
        return user.getPassword();
    }

    private RequestRejectedException failed(PasswordVerifier.Attempt attempt) {
        logFailure(attempt);
        return new RequestRejectedException(EtcdError.AUTH_FAILED);
    }

    private void logFailure(PasswordVerifier.Attempt attempt) {
        long count = failureLog.eventsToLog();
        if (count > 0) {
            log.warn("invalid authentication was requested")
                    .with("user", attempt.user())
                    .with("remote-addr", attempt.address())
                    .with("attempts", count)
                    .write();
        }
    }

    /** Hashes a new password, and returns the hash in Base64, as log entries contain it. */
    public CompletionStage<String> hash(ByteString password) {
        requireAllowed(password);
        if (password.size() > PasswordHashes.MAX_PASSWORD_BYTES) {
            throw Status.UNKNOWN
                    .withDescription("bcrypt: password length exceeds 72 bytes")
                    .asRuntimeException();
        }
        return bcrypt(password).thenApply(hash -> Base64.getEncoder().encodeToString(hash.toByteArray()));
    }

    /** Rejects an empty password if the options say so. It usually comes from a variable that was not set. */
    public void requireAllowed(ByteString password) {
        if (rejectsEmptyPasswords && password.isEmpty()) {
            throw Status.INVALID_ARGUMENT
                    .withDescription("the password is empty, which this cluster does not allow; for a user who logs in"
                            + " with a certificate, use --no-password")
                    .asRuntimeException();
        }
    }

    /** Hashes a new password, truncated to the length that bcrypt supports. */
    public CompletionStage<ByteString> bcrypt(ByteString password) {
        return passwords.hash(password);
    }

    /** Observes the logins on all members. Called on the apply thread. */
    public void onApplied(InternalRaftRequest request, AppliedResult result) {
        if (!result.isRejected()) {
            tokens.onApplied(request, result);
        }
        if (request.hasAuthenticate()
                && !request.getAuthenticate().getPassword().isEmpty()) {
            tokens.revoke(request.getAuthenticate().getPassword());
        }
    }

    @Override
    public void close() {
        tokens.close();
        passwords.close();
    }

    /** Returns the IP address of a client, or {@code local} if it has none. */
    public static String addressText(@Nullable SocketAddress remote) {
        return remote instanceof InetSocketAddress tcp ? NetUtil.toAddressString(tcp.getAddress()) : "local";
    }
}
