package dev.pharos.server.security;

import dev.pharos.kvstore.auth.AuthInfo;
import dev.pharos.kvstore.auth.AuthState;
import dev.pharos.kvstore.auth.Caller;
import dev.pharos.kvstore.auth.Principal;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.runtime.budget.ChargedCall;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.Tenant;
import io.grpc.Context;
import java.util.Objects;
import java.util.function.Supplier;

/** The credentials and the address of the client of one call. Immutable. */
public final class ClientCredentials implements Caller {
    private static final Context.Key<Call> CURRENT = Context.key("credentials");

    private record Call(ClientCredentials credentials, Principal.Origin origin) {}

    private final TokenProvider tokens;
    private final String token;
    private final String commonName;
    private final Supplier<String> address;

    ClientCredentials(TokenProvider tokens, String token, String commonName, Supplier<String> address) {
        this.tokens = tokens;
        this.token = token;
        this.commonName = commonName;
        this.address = address;
    }

    /** Returns the credentials of the call that this thread handles. */
    public static ClientCredentials current() {
        return currentCall().credentials();
    }

    /** Returns the principal of the call that this thread handles. */
    public static Principal currentPrincipal() {
        Call call = currentCall();
        return new Principal(call.credentials(), ChargedCall.currentAccount().tenant(), call.origin());
    }

    private static Call currentCall() {
        return Objects.requireNonNull(CURRENT.get(), "the call has not passed the AuthInterceptor");
    }

    /** Describes a request of this client for the audit log. */
    public Principal.Origin originOf(String call) {
        return new Principal.Origin(call, address(), commonName);
    }

    /** Returns a gRPC context in which these credentials are the current ones. */
    public Context newContext(Principal.Origin origin) {
        return Context.current().withValue(CURRENT, new Call(this, origin));
    }

    /** A token takes precedence over a certificate, even an invalid one. */
    @Override
    public AuthInfo identify(AuthState state) {
        if (!state.isEnabled()) {
            return AuthInfo.ANONYMOUS;
        }
        if (!token.isEmpty()) {
            return tokens.verify(token, state)
                    .orElseThrow(() -> new RequestRejectedException(EtcdError.INVALID_AUTH_TOKEN));
        }
        return commonName.isEmpty() ? AuthInfo.ANONYMOUS : new AuthInfo(commonName, state.revision());
    }

    /** Returns who is charged for the call: its user, or else its address. */
    public Tenant tenant(AuthState state) {
        if (!state.isEnabled()) {
            return new Tenant(Tenant.Kind.ADDRESS, address());
        }
        String user = token.isEmpty()
                ? commonName
                : tokens.verify(token, state).map(AuthInfo::user).orElse("");
        return user.isEmpty() ? new Tenant(Tenant.Kind.ANONYMOUS, address()) : new Tenant(Tenant.Kind.USER, user);
    }

    /** The auth token; empty if there is none. */
    public String token() {
        return token;
    }

    /** The common name of the client's certificate; empty without one, or without {@code --client-cert-auth}. */
    public String commonName() {
        return commonName;
    }

    /** The client's IP address; {@code local} for a Unix socket. */
    public String address() {
        return address.get();
    }
}
