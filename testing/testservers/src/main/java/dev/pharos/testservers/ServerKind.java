package dev.pharos.testservers;

import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.etcd.EtcdProcess;
import java.nio.file.Path;

/** The servers that tests run against. */
public enum ServerKind {
    PHAROS {
        @Override
        TestServer start(Path directory) throws InterruptedException {
            LocalCluster cluster = LocalCluster.start(directory, "--bcrypt-cost=4");
            return new TestServer(this, cluster.endpoint(), cluster.member(0)::start, cluster.member(0)::stop);
        }
    },
    ETCD {
        @Override
        TestServer start(Path directory) throws InterruptedException {
            EtcdProcess etcd =
                    EtcdProcess.builder(directory).flags("--bcrypt-cost=4").start();
            return new TestServer(this, etcd.endpoint(), etcd::start, etcd::stop);
        }
    };

    /** Starts a server and returns when it serves. */
    abstract TestServer start(Path directory) throws InterruptedException;
}
