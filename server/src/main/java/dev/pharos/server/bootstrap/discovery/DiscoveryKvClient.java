package dev.pharos.server.bootstrap.discovery;

import com.google.protobuf.ByteString;
import dev.pharos.server.config.ClusterDiscoveryOptions;
import dev.pharos.server.config.ClusterDiscoveryOptions.Credentials;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.etcdserverpb.AuthGrpc;
import dev.pharos.wire.proto.etcdserverpb.AuthenticateRequest;
import dev.pharos.wire.proto.etcdserverpb.KVGrpc;
import dev.pharos.wire.proto.etcdserverpb.KVGrpc.KVBlockingStub;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest.SortOrder;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest.SortTarget;
import dev.pharos.wire.proto.mvccpb.KeyValue;
import dev.pharos.wire.retry.ExponentialBackoff;
import dev.pharos.wire.tls.PemFiles;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import javax.net.ssl.SSLException;

/**
 * Client for the discovery service, an etcd cluster that holds the founders' names. Tries its endpoints in turn until
 * one answers.
 */
final class DiscoveryKvClient implements AutoCloseable {
    private static final Set<EtcdError> ACCESS_ERRORS =
            Set.of(EtcdError.AUTH_FAILED, EtcdError.USER_EMPTY, EtcdError.PERMISSION_DENIED);
    private static final int MAX_ATTEMPTS = 20;
    private static final Duration MIN_BACKOFF = Duration.ofMillis(250);
    private static final Duration MAX_BACKOFF = Duration.ofSeconds(8);

    private final List<ManagedChannel> channels;
    private final Duration timeout;
    private final Credentials credentials;

    DiscoveryKvClient(ClusterDiscoveryOptions options) {
        this.channels =
                options.endpoints().stream().map(each -> open(each, options)).toList();
        this.timeout = options.timeouts().requestTimeout();
        this.credentials = options.credentials();
    }

    private static ManagedChannel open(String endpoint, ClusterDiscoveryOptions options) {
        if (endpoint.matches("unixs?:.*")) {
            throw new ClusterDiscoveryException("only http and https endpoints are supported, not " + endpoint);
        }
        NettyChannelBuilder builder = NettyChannelBuilder.forTarget("dns:///" + endpoint.replaceFirst("^https?://", ""))
                .keepAliveTime(options.timeouts().keepaliveTime().toMillis(), TimeUnit.MILLISECONDS)
                .keepAliveTimeout(options.timeouts().keepaliveTimeout().toMillis(), TimeUnit.MILLISECONDS);
        Credentials given = options.credentials();
        boolean prefersTls = !given.insecureTransport()
                || given.caFile().isPresent()
                || given.certFile().isPresent();
        boolean usesTls = endpoint.startsWith("https://") || (prefersTls && !endpoint.startsWith("http://"));
        return (usesTls ? builder.sslContext(sslContext(given)) : builder.usePlaintext()).build();
    }

    private static SslContext sslContext(Credentials given) {
        if (given.certFile().isPresent() != given.keyFile().isPresent()) {
            throw new ClusterDiscoveryException("set both --discovery-cert and --discovery-key");
        }
        try {
            SslContextBuilder builder = GrpcSslContexts.forClient();
            given.caFile().map(Path::of).map(PemFiles::loadCertificates).ifPresent(builder::trustManager);
            if (given.insecureSkipTlsVerify()) {
                builder.trustManager(InsecureTrustManagerFactory.INSTANCE).endpointIdentificationAlgorithm(null);
            }
            given.certFile()
                    .map(file -> PemFiles.loadIdentity(
                            Path.of(file), Path.of(given.keyFile().orElseThrow())))
                    .ifPresent(own -> builder.keyManager(own.key(), own.certificates()));
            return builder.build();
        } catch (SSLException | IllegalArgumentException unusable) {
            throw new ClusterDiscoveryException("TLS can't be set up: " + unusable.getMessage());
        }
    }

    /** Logs in for each request: there are few, and a token may expire while the founders wait for each other. */
    private Metadata logIn(ManagedChannel channel) {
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
        } catch (StatusRuntimeException refused) {
            if (!EtcdError.in(refused).equals(Optional.of(EtcdError.AUTH_NOT_ENABLED))) {
                throw refused;
            }
        }
        return headers;
    }

    /** The key-value pairs with a prefix, the oldest first. */
    List<KeyValue> listPrefix(String prefix) throws InterruptedException {
        ByteString start = ByteString.copyFromUtf8(prefix);
        ByteString end = ByteString.copyFromUtf8(
                prefix.substring(0, prefix.length() - 1) + (char) (prefix.charAt(prefix.length() - 1) + 1));
        RangeRequest request = RangeRequest.newBuilder()
                .setKey(start)
                .setRangeEnd(end)
                .setSortTarget(SortTarget.CREATE)
                .setSortOrder(SortOrder.ASCEND)
                .build();
        return call(kv -> kv.range(request)).getKvsList();
    }

    List<KeyValue> get(String key) throws InterruptedException {
        RangeRequest request =
                RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
        return call(kv -> kv.range(request)).getKvsList();
    }

    void put(String key, String value) throws InterruptedException {
        PutRequest request = PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFromUtf8(value))
                .build();
        call(kv -> kv.put(request));
    }

    /** Retries the request. All requests here are idempotent. */
    private <T> T call(Function<KVBlockingStub, T> request) throws InterruptedException {
        ExponentialBackoff backoff = new ExponentialBackoff(MIN_BACKOFF, MAX_BACKOFF);
        StatusRuntimeException lastFailure = null;
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            for (ManagedChannel channel : channels) {
                try {
                    return request.apply(KVGrpc.newBlockingStub(channel)
                            .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(logIn(channel)))
                            .withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS));
                } catch (StatusRuntimeException failure) {
                    if (EtcdError.in(failure).filter(ACCESS_ERRORS::contains).isPresent()) {
                        throw new ClusterDiscoveryException(
                                failure.getMessage() + "; check --discovery-user and its roles");
                    }
                    // Try the next endpoint, or this one again after the backoff.
                    lastFailure = failure;
                }
            }
            TimeUnit.MILLISECONDS.sleep(backoff.nextDelay().toMillis());
        }
        String cause = lastFailure == null ? "no endpoints" : String.valueOf(lastFailure.getMessage());
        throw new ClusterDiscoveryException("too many retries (" + cause + ")");
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
    }
}
