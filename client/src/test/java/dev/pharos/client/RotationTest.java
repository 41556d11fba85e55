package dev.pharos.client;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.client.rpc.AuthRpc;
import dev.pharos.client.watch.WatchOptions;
import dev.pharos.runtime.process.CertificateAuthority;
import dev.pharos.server.config.resources.ResourceCloser;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.server.embedded.LocalServer;
import dev.pharos.wire.internal.tls.PemFiles.Identity;
import dev.pharos.wire.proto.authpb.Permission;
import dev.pharos.wire.proto.etcdserverpb.AuthEnableRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleAddRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthUserAddRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthUserChangePasswordRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthUserGrantRoleRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Replaces every secret of three members and their clients, as docs/operate/security.md describes it, under load. */
@Timeout(300)
@Tag("long")
final class RotationTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration YEAR = Duration.ofDays(365);

    @TempDir
    private Path directory;

    private final List<Load> loads = new ArrayList<>();
    private final ResourceCloser resources = new ResourceCloser();
    private LocalCluster cluster;

    @AfterEach
    void stop() {
        resources.close();
    }

    @Test
    void no_request_fails_and_no_event_is_lost() throws Exception {
        CertificateAuthority oldCa = authority("old");
        CertificateAuthority newCa = authority("new");
        install("ca.pem", "old.pem");
        install("jwt.pub", "old.pem");
        install("jwt.key", "old.key");
        replace("password", "first\n");
        issueCertificates(oldCa);
        revoke(oldCa, oldCa.issue("unused", List.of(), YEAR));
        startCluster();
        AuthRpc root = enableAuth();
        cluster.members().forEach(member -> loads.add(resources.register(new Load(member))));
        awaitProgress();

        install("ca.pem", "old.pem", "new.pem");
        awaitProgress();
        issueCertificates(newCa);
        awaitProgress();
        install("ca.pem", "new.pem");
        revoke(newCa, newCa.issue("stolen", List.of(), YEAR));
        awaitProgress();

        replace("password", "first\nsecond\n");
        root.changePassword(
                        AuthUserChangePasswordRequest.newBuilder()
                                .setName("app")
                                .setPassword("second")
                                .build(),
                        TIMEOUT)
                .join();
        awaitProgress();
        replace("password", "second\n");

        install("jwt.pub", "old.pem", "new.pem");
        awaitProgress();
        install("jwt.key", "new.key");
        awaitProgress();
        install("jwt.pub", "new.pem");
        awaitProgress();

        for (Load load : loads) {
            load.finish();
        }
        // Only new connections between the members show that they accept each other's new certificates.
        LocalServer follower = cluster.followers().get(0);
        follower.stop();
        follower.start();
    }

    /** Its files also serve as a pair of JWT keys. */
    private CertificateAuthority authority(String name) {
        CertificateAuthority authority = CertificateAuthority.create(name, YEAR);
        write(name, authority.identity());
        return authority;
    }

    private void issueCertificates(CertificateAuthority authority) {
        write("member", authority.issue("member", List.of("127.0.0.1"), YEAR));
        write("client", authority.issue("root", List.of(), YEAR));
    }

    private void write(String name, Identity identity) {
        CertificateAuthority.write(identity, directory.resolve(name + ".pem"), directory.resolve(name + ".key"));
    }

    private void revoke(CertificateAuthority authority, Identity revoked) {
        authority.writeRevocationList(revoked.chain(), directory.resolve("crl"));
    }

    private void install(String name, String... sources) throws IOException {
        StringBuilder content = new StringBuilder();
        for (String source : sources) {
            content.append(Files.readString(directory.resolve(source)));
        }
        replace(name, content.toString());
    }

    private void replace(String name, String content) throws IOException {
        Files.move(
                Files.writeString(directory.resolve("next"), content),
                directory.resolve(name),
                StandardCopyOption.ATOMIC_MOVE);
    }

    private void startCluster() throws InterruptedException {
        String flags = """
                --cert-file=DIR/member.pem --key-file=DIR/member.key --trusted-ca-file=DIR/ca.pem --client-cert-auth
                --peer-cert-file=DIR/member.pem --peer-key-file=DIR/member.key --peer-trusted-ca-file=DIR/ca.pem
                --client-crl-file=DIR/crl --peer-crl-file=DIR/crl --bcrypt-cost=4 --election-timeout=5000
                --auth-token=jwt,sign-method=ES256,priv-key=DIR/jwt.key,pub-key=DIR/jwt.pub""";
        cluster = resources.register(LocalCluster.start(
                directory.resolve("data"),
                3,
                Stream.of(flags.split("\\s", -1))
                        .map(flag -> flag.replace("DIR", directory.toString()))
                        .toArray(String[]::new)));
    }

    private AuthRpc enableAuth() {
        AuthRpc auth = resources.register(connect(cluster.member(0), "")).rpc().auth();
        for (String name : List.of("root", "app")) {
            auth.addUser(
                            AuthUserAddRequest.newBuilder()
                                    .setName(name)
                                    .setPassword("first")
                                    .build(),
                            TIMEOUT)
                    .join();
            auth.addRole(AuthRoleAddRequest.newBuilder().setName(name).build(), TIMEOUT)
                    .join();
            auth.grantRole(
                            AuthUserGrantRoleRequest.newBuilder()
                                    .setUser(name)
                                    .setRole(name)
                                    .build(),
                            TIMEOUT)
                    .join();
        }
        Permission.Builder keys = Permission.newBuilder()
                .setPermType(Permission.Type.READWRITE)
                .setKey(copyFromUtf8("app/"))
                .setRangeEnd(copyFromUtf8("app0"));
        auth.grantPermission(
                        AuthRoleGrantPermissionRequest.newBuilder()
                                .setName("app")
                                .setPerm(keys)
                                .build(),
                        TIMEOUT)
                .join();
        auth.enable(AuthEnableRequest.getDefaultInstance(), TIMEOUT).join();
        return auth;
    }

    /** @param user empty for the user of the certificate */
    private Client connect(LocalServer member, String user) {
        return Client.builder()
                .environment(Map.of(
                        "ETCDCTL_ENDPOINTS",
                        member.clientUrl(),
                        "ETCDCTL_CACERT",
                        directory + "/ca.pem",
                        "ETCDCTL_CERT",
                        directory + "/client.pem",
                        "ETCDCTL_KEY",
                        directory + "/client.key",
                        "ETCDCTL_USER",
                        user,
                        "ETCDCTL_PASSWORD_FILE",
                        directory + "/password"))
                .connectTimeout(TIMEOUT)
                .callTimeout(TIMEOUT)
                .build();
    }

    /** New clients must get in with the files as they are now, and the running ones must go on. */
    private void awaitProgress() throws InterruptedException {
        for (LocalServer member : cluster.members()) {
            try (Client client = connect(member, "app")) {
                client.kv().put("app/new", "");
            }
        }
        for (Load load : loads) {
            load.awaitEvents(20);
        }
    }

    /** A client of one member that writes, reads and watches a key. */
    private final class Load implements AutoCloseable {
        private final Client client;
        private final String key;
        private final AtomicInteger events = new AtomicInteger();
        private final Semaphore progress = new Semaphore(0);
        private final FutureTask<Integer> writes = new FutureTask<>(this::run);
        private volatile boolean isOver;

        Load(LocalServer member) {
            client = connect(member, "app");
            key = "app/" + member.address().name();
            client.watch(WatchOptions.key(key), batch -> {
                events.addAndGet(batch.events().size());
                progress.release();
            });
            new Thread(writes, "load").start();
        }

        private int run() {
            int count = 0;
            while (!isOver) {
                client.kv().put(key, "value");
                assertThat(client.kv().get(key).orElseThrow().version()).isEqualTo(++count);
            }
            return count;
        }

        void awaitEvents(int count) throws InterruptedException {
            progress.drainPermits();
            assertThat(progress.tryAcquire(count, TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .as("%s", writes)
                    .isTrue();
        }

        void finish() throws Exception {
            isOver = true;
            while (events.get() < writes.get()) {
                progress.acquire();
            }
            assertThat(events).hasValue(writes.get());
        }

        @Override
        public void close() {
            isOver = true;
            client.close();
        }
    }
}
