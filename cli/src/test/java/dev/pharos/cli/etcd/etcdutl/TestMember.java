package dev.pharos.cli.etcd.etcdutl;

import dev.pharos.testkit.port.FreePort;
import java.nio.file.Path;
import java.util.List;

/** The name and the URLs of a member, with free ports. */
record TestMember(String name, String clientUrl, String peerUrl) {
    static TestMember named(String name) {
        return new TestMember(name, "http://127.0.0.1:" + FreePort.next(), "http://127.0.0.1:" + FreePort.next());
    }

    /** Server flags, which are the same for etcd and Pharos. */
    List<String> flags(Path data, String... more) {
        return java.util.stream.Stream.concat(
                        java.util.stream.Stream.of(
                                "--name=" + name,
                                "--data-dir=" + data,
                                "--listen-client-urls=" + clientUrl,
                                "--advertise-client-urls=" + clientUrl,
                                "--listen-peer-urls=" + peerUrl,
                                "--initial-advertise-peer-urls=" + peerUrl),
                        java.util.stream.Stream.of(more))
                .toList();
    }

    String initialCluster() {
        return name + "=" + peerUrl;
    }

    String address() {
        return clientUrl.substring("http://".length());
    }

    MemberClient endpoint() {
        return MemberClient.at(address());
    }

    /** Restores a snapshot for this member of a cluster. */
    EtcdutlRun restore(Path snapshot, Path data, String cluster, String... more) {
        return EtcdutlRun.of(java.util.stream.Stream.concat(
                        java.util.stream.Stream.of(
                                "snapshot",
                                "restore",
                                snapshot.toString(),
                                "--data-dir=" + data,
                                "--name=" + name,
                                "--initial-cluster=" + cluster,
                                "--initial-advertise-peer-urls=" + peerUrl),
                        java.util.stream.Stream.of(more))
                .toArray(String[]::new));
    }
}
