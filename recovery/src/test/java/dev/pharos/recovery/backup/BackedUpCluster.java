package dev.pharos.recovery.backup;

import dev.pharos.client.Client;
import dev.pharos.client.ClientBuilder;
import dev.pharos.client.Credentials;
import dev.pharos.client.kv.Get;
import dev.pharos.client.model.KeyValue;
import dev.pharos.client.rpc.AuthRpc;
import dev.pharos.recovery.archive.BackupArchive;
import dev.pharos.recovery.archive.WorkDirectory;
import dev.pharos.runtime.text.ProgressLine;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.wire.proto.etcdserverpb.AuthEnableRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthUserAddRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthUserGrantRoleRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/** A cluster in this JVM, its backup, and the clusters that are restored from the backup. */
final class BackedUpCluster implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(60);

    final LocalCluster cluster;
    final Path backup;
    final WorkDirectory work;

    /** What the backup has logged, and the warnings of restores. */
    final List<String> log = new CopyOnWriteArrayList<>();

    Optional<Path> keyFile = Optional.empty();
    Client client;

    private final Path directory;
    private final List<Client> clients = new ArrayList<>();
    private int restores;

    BackedUpCluster(Path directory, int members) throws IOException, InterruptedException {
        this.directory = directory;
        this.cluster = LocalCluster.start(directory.resolve("cluster"), members, "--bcrypt-cost=4");
        this.backup = directory.resolve("backup");
        this.work = WorkDirectory.create(Map.of());
        this.client = connect(cluster.member(0).endpoint(), "", "");
    }

    /** Returns a client that is closed with this cluster. */
    Client connect(String endpoint, String user, String password) {
        ClientBuilder builder = Client.builder()
                .endpoints(List.of(endpoint))
                .callTimeout(TIMEOUT)
                .followMembers(false);
        if (!user.isEmpty()) {
            builder.credentials(new Credentials.UserPassword(user, password));
        }
        clients.add(builder.build());
        return clients.get(clients.size() - 1);
    }

    long put(String key, String value) {
        return client.kv().put(key, value).revision();
    }

    void addUser(String name, String password) {
        AuthRpc auth = client.rpc().auth();
        auth.addUser(
                        AuthUserAddRequest.newBuilder()
                                .setName(name)
                                .setPassword(password)
                                .build(),
                        TIMEOUT)
                .join();
        auth.grantRole(
                        AuthUserGrantRoleRequest.newBuilder()
                                .setUser(name)
                                .setRole("root")
                                .build(),
                        TIMEOUT)
                .join();
    }

    /** Afterwards, {@link #client} is that of root, whose password is {@code secret}. */
    void enableAuthentication() {
        addUser("root", "secret");
        client.rpc()
                .auth()
                .enable(AuthEnableRequest.getDefaultInstance(), TIMEOUT)
                .join();
        client = connect(cluster.member(0).endpoint(), "root", "secret");
    }

    BackupReader.Source source() {
        return new BackupReader.Source(backup.toString(), keyFile, Map.of());
    }

    void backUp() throws IOException, InterruptedException {
        backUp(client, new ContinuousBackup.Schedule(Duration.ofHours(6), false, Duration.ofDays(7)));
    }

    void backUp(Client of, ContinuousBackup.Schedule schedule) throws IOException, InterruptedException {
        try (BackupArchive archive = source().openArchive(work);
                ContinuousBackup running =
                        new ContinuousBackup(new LiveCluster(of, TIMEOUT), archive, work, schedule, log::add)) {
            running.runOnce();
        }
    }

    /** @param kind {@code snapshots} or {@code changes} */
    List<Path> files(String kind) throws IOException {
        try (Stream<Path> all = Files.walk(backup.resolve(kind))) {
            return all.filter(Files::isRegularFile).sorted().toList();
        }
    }

    StoreImage read(Moment moment) throws IOException, InterruptedException {
        return BackupReader.read(source(), moment, work, ProgressLine.disabled(), log::add);
    }

    RestorePlan plan(RestorePlan.Options options) throws IOException, InterruptedException {
        return RestorePlan.read(source(), options, work, ProgressLine.disabled(), log::add);
    }

    /** Starts a member with the state of a moment, including its counters and users. */
    LocalCluster restore(Moment moment) throws IOException, InterruptedException {
        Optional<RestorePlan.Choice> revert = Optional.of(RestorePlan.Choice.REVERT);
        return LocalCluster.start(
                write(plan(new RestorePlan.Options(moment, revert, revert, Optional.of(Duration.ZERO)))));
    }

    /** Returns a new data directory. */
    Path write(RestorePlan plan) throws IOException {
        Path dataDir = directory.resolve("restored" + ++restores);
        NewCluster.of(plan, work, ProgressLine.disabled())
                .writeMember(
                        dataDir, Optional.empty(), "default", "default=http://localhost:2380", ProgressLine.disabled());
        return dataDir;
    }

    List<KeyValue> keysOf(LocalCluster other) {
        return connect(other.endpoint(), "", "").kv().get(Get.prefix("")).keyValues();
    }

    @Override
    public void close() throws IOException {
        clients.forEach(Client::close);
        cluster.close();
        work.close();
    }
}
