package dev.pharos.cli.golden;

import dev.pharos.client.Client;
import dev.pharos.client.ClientBuilder;
import dev.pharos.client.TlsOptions;
import dev.pharos.testkit.etcd.EtcdProcess;
import dev.pharos.testkit.port.FreePort;
import dev.pharos.wire.proto.etcdserverpb.StatusRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** An etcd server as a process: the installed one, or that of {@code -Dpharos.etcd=FILE}. */
final class RealEtcd implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final EtcdProcess process;
    private final String endpoint;
    private final Optional<TlsOptions> tls;

    private RealEtcd(EtcdProcess process, String endpoint, Optional<TlsOptions> tls) {
        this.process = process;
        this.endpoint = endpoint;
        this.tls = tls;
    }

    /** Starts a server that requires TLS, and checks it with a client that has these options. */
    static RealEtcd startSecure(Path folder, TlsOptions client, String... flags) {
        return start(folder, "https", Optional.of(client), flags);
    }

    private static RealEtcd start(Path folder, String scheme, Optional<TlsOptions> tls, String... flags) {
        String endpoint = "127.0.0.1:" + FreePort.next();
        EtcdProcess process = EtcdProcess.builder(folder)
                .dataDir(folder.resolve("etcd"))
                .clientUrl(scheme + "://" + endpoint)
                .flags(flags)
                .launch();
        RealEtcd etcd = new RealEtcd(process, endpoint, tls);
        try (Client client = etcd.client()) {
            client.rpc()
                    .maintenance()
                    .status(StatusRequest.getDefaultInstance(), TIMEOUT)
                    .join();
        } catch (RuntimeException failure) {
            etcd.close();
            throw failure;
        }
        return etcd;
    }

    Client client() {
        ClientBuilder builder = Client.builder().endpoints(List.of(endpoint));
        tls.ifPresent(builder::tls);
        return builder.build();
    }

    String endpoint() {
        return endpoint;
    }

    @Override
    public void close() {
        process.kill();
    }
}
