package dev.pharos.server.several;

import com.google.protobuf.ByteString;
import dev.pharos.kvstore.datadir.DurableDirectories;
import dev.pharos.server.blackbox.Connection;
import dev.pharos.server.chaos.MemberProcess;
import dev.pharos.server.chaos.ServerSettings;
import dev.pharos.server.chaos.SingleLeaseRenewal;
import dev.pharos.server.chaos.TestServerProcess;
import dev.pharos.testkit.process.Signals;
import dev.pharos.wire.proto.etcdserverpb.HashKVRequest;
import dev.pharos.wire.proto.etcdserverpb.MemberListRequest;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import dev.pharos.wire.proto.etcdserverpb.StatusRequest;
import dev.pharos.wire.proto.etcdserverpb.StatusResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A member of a cluster: its directory, its ports, its process if there is one, and a connection to it. */
final class ClusterProcessMember implements AutoCloseable {
    static final ByteString ALL = ByteString.copyFrom(new byte[1]);

    enum Program {
        PHAROS,
        ETCD
    }

    private Program program;
    private final String name;
    private ServerSettings setting;
    private List<String> beginning = List.of();
    private volatile MemberProcess process;
    private volatile Connection connection;
    private volatile boolean isPaused;

    ClusterProcessMember(Program program, String name, ServerSettings setting) {
        this.program = program;
        this.name = name;
        this.setting = setting;
        this.connection = connect();
    }

    private Connection connect() {
        return Connection.to("127.0.0.1:" + setting.ports().client());
    }

    String name() {
        return name;
    }

    String peerUrl() {
        return setting.peerUrl();
    }

    String clientUrl() {
        return "http://127.0.0.1:" + setting.ports().client();
    }

    Path dataDir() {
        return setting.dataDir();
    }

    /**
     * Starts a new process without waiting for it.
     *
     * @param initial the initial members, which a process without data uses
     */
    void launch(List<ClusterProcessMember> initial, String state) {
        launch(
                String.join(
                        ",",
                        initial.stream()
                                .map(each -> each.name + "=" + each.peerUrl())
                                .toList()),
                state);
    }

    void launch(String initialCluster, String state) {
        beginning = List.of("--initial-cluster=" + initialCluster, "--initial-cluster-state=" + state);
        launch();
    }

    /** Starts a new process with the same arguments as the previous one. */
    void launch() {
        launch(setting);
    }

    /** Starts a new process like {@link #launch()}, with an enabled failpoint. */
    void launchWith(String failpoint, String term) {
        launch(setting.failpoint(failpoint, term));
    }

    private void launch(ServerSettings how) {
        if (process != null) {
            process.close();
        }
        connection.close();
        ServerSettings whole = how.withFlags("--name=" + name).withFlags(beginning.toArray(new String[0]));
        process = program == Program.PHAROS ? TestServerProcess.launch(whole) : new EtcdMemberProcess(whole);
        isPaused = false;
        connection = connect();
    }

    void swapTo(Program other) {
        program = other;
        restart();
    }

    void restart() {
        launch();
        awaitReady();
    }

    /**
     * Waits until the process is ready, and reconnects: after failed attempts, the old connection would wait before the
     * next one.
     */
    void awaitReady() {
        process.awaitReady();
        connection.close();
        connection = connect();
    }

    /** Changes the ports, beginning with the next start. */
    void moveElsewhere() {
        setting = setting.elsewhere();
    }

    /** Deletes all data, as if the member had a new disk. */
    void wipe() {
        try {
            DurableDirectories.remove(setting.folder());
            Files.createDirectories(setting.folder());
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    MemberProcess process() {
        return process;
    }

    /** Returns whether the output of the process contains this text. */
    boolean says(String text) {
        return process.tail().stream().anyMatch(line -> line.contains(text));
    }

    boolean isRunning() {
        return process != null && process.isAlive() && !isPaused;
    }

    void pause() {
        isPaused = true;
        Signals.send("STOP", process.pid());
    }

    void resume() {
        if (isPaused) {
            Signals.send("CONT", process.pid());
            isPaused = false;
        }
    }

    Connection connection() {
        return connection;
    }

    StatusResponse status() {
        return connection.maintenance().status(StatusRequest.getDefaultInstance());
    }

    long id() {
        return Await.answer(name + " says who it is", this::status).getHeader().getMemberId();
    }

    List<dev.pharos.wire.proto.etcdserverpb.Member> members() {
        return connection
                .cluster()
                .memberList(MemberListRequest.newBuilder().setLinearizable(true).build())
                .getMembersList();
    }

    List<dev.pharos.wire.proto.etcdserverpb.Member> membersLocally() {
        return connection
                .cluster()
                .memberList(MemberListRequest.getDefaultInstance())
                .getMembersList();
    }

    /** Puts a key and returns the revision. */
    long put(String key, String value) {
        return connection.kv().put(pair(key, value)).getHeader().getRevision();
    }

    static PutRequest pair(String key, String value) {
        return PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFromUtf8(value))
                .build();
    }

    String get(String key) {
        return value(connection.kv().range(one(key).build()));
    }

    String getLocally(String key) {
        return value(connection.kv().range(one(key).setSerializable(true).build()));
    }

    static RangeRequest.Builder one(String key) {
        return RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key));
    }

    /** Returns the value, or an empty string if there is none. */
    static String value(RangeResponse answer) {
        return answer.getKvsCount() == 0 ? "" : answer.getKvs(0).getValue().toStringUtf8();
    }

    RangeResponse everything() {
        return connection
                .kv()
                .range(RangeRequest.newBuilder().setKey(ALL).setRangeEnd(ALL).build());
    }

    /** Returns the revision that this member has applied. */
    long revisionHere() {
        return connection
                .kv()
                .range(one("nothing").setSerializable(true).build())
                .getHeader()
                .getRevision();
    }

    /** Renews a lease once and returns its new TTL. */
    long renew(long lease) {
        return SingleLeaseRenewal.ask(connection.leaseStreams().withDeadlineAfter(30, TimeUnit.SECONDS), lease);
    }

    int hash(long revision) {
        return connection
                .maintenance()
                .hashKV(HashKVRequest.newBuilder().setRevision(revision).build())
                .getHash();
    }

    @Override
    public void close() {
        connection.close();
        if (process != null) {
            process.close();
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
