package dev.pharos.server.several;

import dev.pharos.server.blackbox.Connection;
import dev.pharos.server.chaos.MemberProcess;
import dev.pharos.server.chaos.ServerSettings;
import dev.pharos.testkit.etcd.EtcdProcess;
import dev.pharos.wire.proto.etcdserverpb.StatusRequest;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The process of a real etcd. It is Debian's, or the program that the system property {@code pharos.etcd} names. */
final class EtcdMemberProcess implements MemberProcess {
    private static final int TIMEOUT_SECONDS = 60;

    private final Process process;
    private final ServerSettings setting;
    private final EtcdProcess etcd;

    EtcdMemberProcess(ServerSettings setting) {
        this.setting = setting;
        this.etcd = EtcdProcess.builder(setting.folder())
                .dataDir(setting.dataDir())
                .clientUrl("http://127.0.0.1:" + setting.ports().client())
                .peerUrl(setting.peerUrl())
                .flags(setting.flags())
                .launch();
        this.process = etcd.process();
    }

    @Override
    public void awaitReady() {
        try (Connection connection =
                Connection.to("127.0.0.1:" + setting.ports().client())) {
            Await.answer("etcd is ready", () -> {
                if (!process.isAlive()) {
                    throw new AssertionError("etcd did not start: " + describe());
                }
                return connection.maintenance().status(StatusRequest.getDefaultInstance());
            });
        }
    }

    @Override
    public boolean isAlive() {
        return process.isAlive();
    }

    @Override
    public long pid() {
        return process.pid();
    }

    @Override
    public void kill9() {
        etcd.kill();
    }

    @Override
    public int terminate() {
        process.destroy();
        return awaitEnd();
    }

    @Override
    public int awaitEnd() {
        try {
            if (!process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                throw new AssertionError("etcd does not end: " + describe());
            }
        } catch (InterruptedException interruption) {
            Thread.currentThread().interrupt();
            throw new AssertionError(interruption);
        }
        return process.exitValue();
    }

    @Override
    public List<String> tail() {
        return etcd.logText().lines().toList();
    }

    @Override
    public String describe() {
        List<String> said = tail();
        String state = process.isAlive() ? "running" : "ended with " + process.exitValue();
        return "etcd " + process.pid() + " " + state + "; it said\n  "
                + String.join("\n  ", said.subList(Math.max(0, said.size() - 100), said.size()));
    }

    @Override
    public void close() {
        if (process.isAlive()) {
            kill9();
        }
    }
}
