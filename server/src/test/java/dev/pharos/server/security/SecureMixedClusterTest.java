package dev.pharos.server.security;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.server.blackbox.Connection;
import dev.pharos.server.blackbox.MemoryFolder;
import dev.pharos.server.blackbox.Program;
import dev.pharos.server.config.resources.ResourceCloser;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.await.Await;
import dev.pharos.testkit.etcd.EtcdProcess;
import dev.pharos.testkit.port.FreePort;
import dev.pharos.testkit.selection.Prerequisites;
import dev.pharos.wire.proto.etcdserverpb.HashKVResponse;
import dev.pharos.wire.proto.etcdserverpb.LeaseKeepAliveResponse;
import dev.pharos.wire.proto.etcdserverpb.LeaseTimeToLiveResponse;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import dev.pharos.wire.proto.etcdserverpb.StatusResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clusters of etcd and Pharos with mutual TLS between the members, and with authentication enabled. */
@Timeout(180)
@Tag("long")
@Tag("etcd")
class SecureMixedClusterTest {
    private static final String APP = "permType: READWRITE key: 'app/' range_end: 'app0'";
    private static final String KEY = "key: 'app/k'";

    @TempDir(factory = MemoryFolder.class)
    private Path folder;

    private final ResourceCloser resources = new ResourceCloser();
    private final List<String> peers = new ArrayList<>();
    private final List<EtcdProcess> processes = new ArrayList<>();
    private TestPki pki;
    private String tokens = "simple";

    @BeforeEach
    void createCertificates() {
        EtcdProcess.requireInstalled();
        pki = new TestPki(folder.resolve("pki"));
    }

    @AfterEach
    void stop() {
        try {
            resources.close();
        } finally {
            processes.forEach(EtcdProcess::kill);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"simple", "jwt"})
    void users_tokens_and_leases_work_on_both_sides_under_either_leader(String kind) throws Exception {
        tokens = kind.equals("jwt") ? "jwt,sign-method=ES256,priv-key=" + pki.file("member.key") : kind;
        UserClient etcd = connect(startEtcd("founder", freePeerUrl()).endpoint());
        etcd.enableAuth();
        UserClient pharos = joinPharos(etcd);

        for (UserClient leader : List.of(etcd, pharos)) {
            UserClient follower = leader.equals(etcd) ? pharos : etcd;
            String side = leader.equals(etcd) ? "etcd" : "pharos";
            moveLeader(follower, leader);
            checkUser("added-at-leading-" + side, leader, follower);
            checkUser("added-at-follower-of-" + side, follower, leader);
            checkLease("added-at-leading-" + side, leader, follower);
            assertSameState(leader, follower);
        }
    }

    @Test
    void users_travel_in_raft_snapshots_both_ways() throws Exception {
        EtcdProcess founder = startEtcd("founder", freePeerUrl(), "--snapshot-count=10");
        addUserAndWrite(connect(founder.endpoint()).enableAuth(), "early");
        // etcd keeps 5000 entries from before its snapshot, but only in memory.
        founder.stop();
        founder.start();
        UserClient etcd = connect(founder.endpoint());

        UserClient pharos = joinPharos(etcd, "--snapshot-count=10", "--snapshot-catchup-entries=1");

        assertThat(founder.logText()).contains("sending database snapshot");
        assertAccess("early", pharos, pharos);

        moveLeader(etcd, pharos);
        addUserAndWrite(pharos.logIn("root"), "late");
        if (EtcdProcess.version().startsWith("3.7.")) {
            // etcd 3.7 doesn't join a cluster whose downgrade is still in progress.
            pharos.logIn("root").call("Downgrade", "action: CANCEL");
        }
        EtcdProcess joiner = startEtcd("joiner", addMember(pharos));
        UserClient joined = connect(joiner.endpoint());

        String sender = Long.toHexString(status(pharos).getHeader().getMemberId());
        assertThat(joiner.logText()).containsPattern("received and saved database snapshot.*" + sender);
        assertAccess("early", joined, joined);
        assertAccess("late", joined, joined);
        assertSameState(pharos, joined);
    }

    @Test
    void users_travel_in_backups_both_ways() throws Exception {
        Prerequisites.program("/usr/bin/etcdctl");
        EtcdProcess first = startEtcd("first", freePeerUrl());
        connect(first.endpoint()).enableAuth().addUser("early", APP);
        String url = "http://127.0.0.1:" + FreePort.next();

        Path restored = backUpAndRestore(first.endpoint(), "pharos", url);
        LocalCluster pharos = resources.register(LocalCluster.start(
                restored,
                "--name=default",
                "--initial-cluster=default=" + url,
                "--listen-peer-urls=" + url,
                "--initial-advertise-peer-urls=" + url));
        UserClient atPharos = connect(pharos.endpoint());
        assertAccess("early", atPharos, atPharos);
        atPharos.logIn("root").addUser("late", APP);

        restored = backUpAndRestore(pharos.endpoint(), "etcd", url);
        pharos.close();
        EtcdProcess last = EtcdProcess.builder(folder.resolve("last"))
                .dataDir(restored)
                .peerUrl(url)
                .start();
        processes.add(last);
        UserClient atEtcd = connect(last.endpoint());
        assertAccess("early", atEtcd, atEtcd);
        assertAccess("late", atEtcd, atEtcd);
    }

    /** Uses Debian's etcdctl, and returns the new data directory. */
    private Path backUpAndRestore(String endpoint, String name, String peerUrl) throws Exception {
        Path file = folder.resolve(name + ".db");
        Path restored = folder.resolve(name);
        for (String command : List.of(
                "--endpoints=" + endpoint + " --user=root:secret-of-root snapshot save " + file,
                "snapshot restore " + file + " --data-dir=" + restored + " --initial-cluster=default=" + peerUrl
                        + " --initial-advertise-peer-urls=" + peerUrl)) {
            Program.Result result = Program.run(folder, ("/usr/bin/etcdctl " + command).split(" ", -1));
            assertThat(result.exit()).as(result.toString()).isZero();
        }
        return restored;
    }

    private static void addUserAndWrite(UserClient root, String user) {
        root.addUser(user, APP);
        for (int i = 0; i < 20; i++) {
            root.call("Put", KEY);
        }
    }

    private static void checkUser(String user, UserClient here, UserClient there) {
        here.logIn("root").addUser(user, APP);
        assertAccess(user, there, here);

        String changed = "name: '%s' password: 'changed'".formatted(user);
        here.logIn("root").call("UserChangePassword", changed);
        catchUp(there);
        assertThat(there.outcome("Authenticate", changed)).isEqualTo("OK");
        assertThat(there.outcome("Authenticate", UserClient.login(user))).startsWith("authentication failed");

        there.logIn("root").call("UserChangePassword", UserClient.login(user));
        assertAccess(user, here, there);
    }

    /** Logs in at one member, and uses the token at another. */
    private static void assertAccess(String user, UserClient issuer, UserClient other) {
        catchUp(issuer);
        assertThat(issuer.outcome("Authenticate", "name: '" + user + "'")).startsWith("authentication failed");
        UserClient client = new UserClient(other.channel(), issuer.logIn(user).token());
        catchUp(other);
        assertThat(client.outcome("Put", KEY)).as(user).isEqualTo("OK");
        assertThat(client.outcome("Range", KEY)).as(user).isEqualTo("OK");
        assertThat(client.outcome("Put", "key: 'other'")).as(user).isEqualTo("permission denied");
    }

    private static void checkLease(String user, UserClient leader, UserClient follower) {
        UserClient client = follower.logIn(user);
        client.call("LeaseGrant", "ID: 1 TTL: 600");
        client.call("Put", KEY + " lease: 1");
        catchUp(leader);
        assertThat(((LeaseKeepAliveResponse) client.call("LeaseKeepAlive", "ID: 1")).getTTL())
                .isEqualTo(600);
        assertThat(((LeaseTimeToLiveResponse) client.call("LeaseTimeToLive", "ID: 1 keys: true")).getKeysCount())
                .isOne();
        client.call("LeaseRevoke", "ID: 1");

        Await.until("a key is attached before its lease expires", () -> {
            client.call("LeaseGrant", "ID: 2 TTL: 1");
            return client.outcome("Put", KEY + " lease: 2").equals("OK");
        });
        for (UserClient reader : List.of(client, leader.logIn(user))) {
            Await.until("the lease expires", () -> ((RangeResponse) reader.call("Range", KEY)).getCount() == 0);
        }
    }

    private static void assertSameState(UserClient one, UserClient other) {
        assertThat(state(one)).isEqualTo(state(other));
    }

    private static String state(UserClient member) {
        catchUp(member);
        HashKVResponse hash = (HashKVResponse) member.logIn("root").call("HashKV", "");
        return "hash " + hash.getHash() + " at revision " + hash.getHeader().getRevision();
    }

    /**
     * Waits until an etcd member has applied all that is committed: it checks credentials against what it has. Pharos
     * catches up by itself, and refuses this call.
     */
    private static void catchUp(UserClient member) {
        assertThat(member.outcome("Txn", "success {request_txn {}}")).isIn("OK", "user name is empty");
    }

    private static StatusResponse status(UserClient member) {
        return (StatusResponse) member.logIn("root").call("Status", "");
    }

    private static void moveLeader(UserClient from, UserClient to) {
        StatusResponse target = status(to);
        long id = target.getHeader().getMemberId();
        if (target.getLeader() != id) {
            from.logIn("root").call("MoveLeader", "targetID: " + Long.toUnsignedString(id));
        }
    }

    private static String freePeerUrl() {
        return "https://127.0.0.1:" + FreePort.next();
    }

    private static String addMember(UserClient member) {
        String url = freePeerUrl();
        member.logIn("root").call("MemberAdd", "peerURLs: '" + url + "'");
        return url;
    }

    /** Waits for {@code /health}, for which etcd 3.4 logs a v2 request that Pharos must skip. */
    private EtcdProcess startEtcd(String name, String peerUrl, String... more) throws InterruptedException {
        EtcdProcess etcd = EtcdProcess.builder(folder.resolve(name))
                .peerUrl(peerUrl)
                .flags(enlist(name, peerUrl, more))
                .start();
        processes.add(etcd);
        if (processes.size() == 1) {
            // How Pharos logs passwords depends on the version.
            Await.until("the cluster has a version", () -> etcd.logText().contains("set initial cluster version"));
        }
        return etcd;
    }

    private UserClient joinPharos(UserClient member, String... more) throws InterruptedException {
        if (EtcdProcess.version().startsWith("3.7.")) {
            // As the guide says, a cluster of 3.7 must first be set to 3.6.
            member.logIn("root").call("Downgrade", "action: ENABLE version: '3.6'");
            Await.until(
                    "the cluster speaks 3.6",
                    () -> processes.get(0).logText().matches("(?s).*updated cluster version[^\\n]*\"to\":\"3.6\".*"));
        }
        String url = addMember(member);
        List<String> flags = enlist("pharos", url, more);
        flags.addAll(List.of("--listen-peer-urls=" + url, "--initial-advertise-peer-urls=" + url));
        LocalCluster pharos = LocalCluster.start(folder.resolve("pharos"), flags.toArray(String[]::new));
        return connect(resources.register(pharos).endpoint());
    }

    /** Adds a member to the list of peers, and returns its flags. */
    private List<String> enlist(String name, String peerUrl, String... more) {
        peers.add(name + "=" + peerUrl);
        List<String> flags = new ArrayList<>(List.of(
                "--name=" + name,
                "--initial-cluster=" + String.join(",", peers),
                "--initial-cluster-state=" + (peers.size() == 1 ? "new" : "existing"),
                "--strict-reconfig-check=false",
                "--pre-vote=true",
                "--election-timeout=2000",
                "--peer-cert-allowed-cn=member",
                "--bcrypt-cost=4",
                "--auth-token=" + tokens));
        Stream.of(pki.flags()).filter(flag -> flag.startsWith("--peer-")).forEach(flags::add);
        flags.addAll(List.of(more));
        return flags;
    }

    private UserClient connect(String endpoint) {
        return UserClient.anonymous(resources.register(Connection.to(endpoint)));
    }
}
