package dev.pharos.server.cluster.bootstrap;

import dev.pharos.server.config.ClusterDiscoveryOptions;
import dev.pharos.server.config.ClusterDiscoveryOptions.Credentials;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.tls.ClientTls;
import dev.pharos.wire.proto.etcdserverpb.AuthGrpc;
import dev.pharos.wire.proto.etcdserverpb.AuthenticateRequest;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.AbstractStub;
import io.grpc.stub.MetadataUtils;
import io.netty.handler.ssl.SslContext;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** A connection to the client URL of another server, with the TLS files and the user of the discovery flags. */
final class EndpointConnection implements AutoCloseable {
    private static final Set<EtcdError> ACCESS_ERRORS =
            Set.of(EtcdError.AUTH_FAILED, EtcdError.USER_EMPTY, EtcdError.PERMISSION_DENIED);

    private final ManagedChannel channel;
    private final Duration timeout;
    private final Credentials credentials;

    EndpointConnection(String endpoint, ClusterDiscoveryOptions options) {
        this.channel = open(endpoint, options);
        this.timeout = options.timeouts().requestTimeout();
        this.credentials = options.credentials();
    }

    /**
     * Makes one request.
     *
     * @throws ClusterDiscoveryException if authentication fails or permission is denied
     * @throws StatusRuntimeException for other failures
     */
    <S extends AbstractStub<S>, T> T call(Function<Channel, S> stub, Function<S, T> request) {
        try {
            return request.apply(stub.apply(channel)
                    .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(logIn()))
                    .withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS));
        } catch (StatusRuntimeException failure) {
            if (EtcdError.in(failure).filter(ACCESS_ERRORS::contains).isPresent()) {
                throw new ClusterDiscoveryException(failure.getMessage() + "; check --discovery-user and its roles");
            }
            throw failure;
        }
    }

    private static ManagedChannel open(String endpoint, ClusterDiscoveryOptions options) {
        if (endpoint.matches("unixs?:.*")) {
            throw new ClusterDiscoveryException("only http and https endpoints are supported, not " + endpoint);
        }
        NettyChannelBuilder builder = NettyChannelBuilder.forTarget("dns:///" + endpoint.replaceFirst("^https?://", ""))
                .keepAliveTime(options.timeouts().keepaliveTime().toMillis(), TimeUnit.MILLISECONDS)
                .keepAliveTimeout(options.timeouts().keepaliveTimeout().toMillis(), TimeUnit.MILLISECONDS);
        Credentials given = options.credentials();
        if (given.requiresTls() && endpoint.startsWith("http://")) {
            throw new ClusterDiscoveryException(endpoint + " does not use TLS, but the --discovery-* flags require TLS;"
                    + " give that member an https client URL, or remove the TLS flags");
        }
        boolean usesTls = given.requiresTls() || endpoint.startsWith("https://");
        return (usesTls ? builder.sslContext(sslContext(given)) : builder.usePlaintext()).build();
    }

    private static SslContext sslContext(Credentials given) {
        if (given.certFile().isPresent() != given.keyFile().isPresent()) {
            throw new ClusterDiscoveryException("--discovery-cert and --discovery-key must be set together");
        }
        try {
            return new ClientTls(
                            given.caFile().map(Path::of),
                            given.certFile().map(Path::of),
                            given.keyFile().map(Path::of),
                            !given.insecureSkipTlsVerify(),
                            Optional.empty())
                    .loadForGrpc();
        } catch (IllegalArgumentException unusable) {
            throw new ClusterDiscoveryException("invalid --discovery-* TLS flags: " + unusable.getMessage());
        }
    }

    /** Logs in for each request: requests are rare, and a token may expire while the founders wait for each other. */
    private Metadata logIn() {
        Metadata headers = new Metadata();
        if (credentials.user().isEmpty()) {
            return headers;
        }
        try {
            String token = AuthGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS)
                    .authenticate(AuthenticateRequest.newBuilder()
                            .setName(credentials.user())
                            .setPassword(credentials.password())
                            .build())
                    .getToken();
            headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
        } catch (StatusRuntimeException rejected) {
            if (!EtcdError.in(rejected).equals(Optional.of(EtcdError.AUTH_NOT_ENABLED))) {
                throw rejected;
            }
        }
        return headers;
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
