package dev.pharos.kvstore.bbolt;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.testkit.etcd.EtcdProcess;
import dev.pharos.testkit.selection.Prerequisites;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A member of Debian's etcd on its own loopback ports, and Debian's etcdctl. */
final class DebianEtcd implements AutoCloseable {
    private static final Path ETCDCTL = Path.of("/usr/bin/etcdctl");
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final EtcdProcess process;

    private DebianEtcd(Path folder, Path data, int peerPort) {
        this.process = EtcdProcess.builder(folder)
                .dataDir(data)
                .peerUrl(peerUrl(peerPort))
                .flags(identity(peerPort))
                .launch();
    }

    static void requireInstalled() {
        EtcdProcess.requireInstalled();
        Prerequisites.program(ETCDCTL.toString());
    }

    /** Starts a member on a data directory, which may be new, and waits until it responds. */
    static DebianEtcd start(Path folder, Path data, int peerPort) {
        DebianEtcd etcd = new DebianEtcd(folder, data, peerPort);
        try {
            etcd.process.awaitReady(etcd::isHealthy);
            return etcd;
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", stopping);
        }
    }

    private static String peerUrl(int peerPort) {
        return "http://127.0.0.1:" + peerPort;
    }

    private static List<String> identity(int peerPort) {
        String peers = "m=" + peerUrl(peerPort);
        return List.of("--name", "m", "--initial-cluster", peers, "--initial-advertise-peer-urls", peerUrl(peerPort));
    }

    private boolean isHealthy() {
        try {
            ctl("endpoint", "health", "--dial-timeout=1s", "--command-timeout=1s");
            return true;
        } catch (AssertionError notYet) {
            return false;
        }
    }

    /** Runs etcdctl against this member. */
    String ctl(String... arguments) {
        return ctlWithInput("", arguments);
    }

    String ctlWithInput(String input, String... arguments) {
        List<String> all = new ArrayList<>(List.of("--endpoints", process.clientUrl()));
        all.addAll(List.of(arguments));
        return run(input, all);
    }

    /** Runs etcdctl on files. */
    static String offline(String... arguments) {
        return run("", List.of(arguments));
    }

    static void restore(Path snapshot, Path data, int peerPort) {
        List<String> command = new ArrayList<>(List.of("snapshot", "restore", snapshot.toString()));
        command.addAll(List.of("--data-dir", data.toString()));
        command.addAll(identity(peerPort));
        run(EtcdProcess.restoreProgram(), "", command);
    }

    private static String run(String input, List<String> arguments) {
        return run(ETCDCTL, input, arguments);
    }

    private static String run(Path program, String input, List<String> arguments) {
        List<String> command = new ArrayList<>(List.of(program.toString()));
        command.addAll(arguments);
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().put("ETCDCTL_API", "3");
        try {
            Path folder = Files.createTempDirectory("etcdctl");
            Path in = Files.writeString(folder.resolve("in"), input);
            Path out = folder.resolve("out");
            Path err = folder.resolve("err");
            builder.redirectInput(in.toFile()).redirectOutput(out.toFile()).redirectError(err.toFile());
            try {
                await(builder.start(), command);
                assertThat(Files.readString(err)).doesNotContain("Error:");
                return Files.readString(out);
            } finally {
                for (Path file : List.of(in, out, err, folder)) {
                    Files.deleteIfExists(file);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void await(Process process, List<String> command) {
        try {
            assertThat(process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .as("%s ends", command)
                    .isTrue();
            assertThat(process.exitValue()).as("%s", command).isZero();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", e);
        } finally {
            process.destroyForcibly();
        }
    }

    @Override
    public void close() {
        process.stop();
    }
}
