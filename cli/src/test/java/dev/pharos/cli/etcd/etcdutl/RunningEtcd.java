package dev.pharos.cli.etcd.etcdutl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.testkit.etcd.EtcdProcess;
import dev.pharos.testkit.selection.Prerequisites;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** An etcd server as a process: the installed one, or that of {@code -Dpharos.etcd}. */
final class RunningEtcd implements AutoCloseable {
    private static final Path ETCDCTL = Path.of("/usr/bin/etcdctl");
    private static final int TIMEOUT_SECONDS = 60;

    private final EtcdProcess process;

    private RunningEtcd(EtcdProcess process) {
        this.process = process;
    }

    static RunningEtcd start(TestMember member, Path data, String... flags) {
        EtcdProcess process = EtcdProcess.builder(data.getParent())
                .dataDir(data)
                .clientUrl(member.clientUrl())
                .peerUrl(member.peerUrl())
                .flags("--name=" + member.name(), "--initial-cluster=" + member.initialCluster())
                .flags(flags)
                .launch();
        RunningEtcd etcd = new RunningEtcd(process);
        try (MemberClient endpoint = member.endpoint()) {
            endpoint.revision();
            return etcd;
        } catch (StatusRuntimeException failure) {
            etcd.close();
            throw new AssertionError(process.logText(), failure);
        }
    }

    /** Runs {@code snapshot restore} of the tool for this release. Skips the test if it isn't installed. */
    static void restore(String... arguments) throws IOException, InterruptedException {
        Path program = EtcdProcess.restoreProgram();
        List<String> command = new ArrayList<>(List.of(program.toString()));
        command.addAll(List.of("snapshot", "restore"));
        command.addAll(List.of(arguments));
        run(command);
    }

    private static List<String> oldTool() {
        Prerequisites.program(ETCDCTL.toString());
        return List.of("/usr/bin/env", "ETCDCTL_API=3", ETCDCTL.toString());
    }

    /** Runs the installed etcdctl. Skips the test if there is none. */
    static String ctl(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(oldTool());
        command.addAll(List.of(arguments));
        return run(command);
    }

    private static String run(List<String> command) throws IOException, InterruptedException {
        Path output = Files.createTempFile("tool", ".out");
        try {
            Process process = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start();
            assertThat(process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)).isTrue();
            assertThat(process.exitValue()).as(Files.readString(output)).isZero();
            return Files.readString(output);
        } finally {
            Files.delete(output);
        }
    }

    @Override
    public void close() {
        process.stop();
    }
}
