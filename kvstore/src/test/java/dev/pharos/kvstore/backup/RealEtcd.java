package dev.pharos.kvstore.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import dev.pharos.testkit.etcd.EtcdProcess;
import dev.pharos.testkit.selection.Prerequisites;
import dev.pharos.wire.proto.mvccpb.KeyValue;
import dev.pharos.wire.value.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A member {@code m} of a real etcd with a data directory, and Debian's etcdctl. */
public final class RealEtcd implements AutoCloseable {
    private static final Path ETCDCTL = Path.of("/usr/bin/etcdctl");
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final EtcdProcess process;

    private RealEtcd(Path data, String peerUrl) {
        this.process = EtcdProcess.builder(data.getParent())
                .dataDir(data)
                .peerUrl(peerUrl)
                .flags(identity(peerUrl, "m=" + peerUrl))
                .launch();
    }

    public static void requireInstalled() {
        EtcdProcess.requireInstalled();
        Prerequisites.program(ETCDCTL.toString());
    }

    public static String freeUrl() {
        return EtcdProcess.freeUrl();
    }

    private static List<String> identity(String peerUrl, String cluster) {
        return List.of("--name", "m", "--initial-cluster", cluster, "--initial-advertise-peer-urls", peerUrl);
    }

    /** Starts the member on a directory, which may be new, and waits until it responds. */
    public static RealEtcd start(Path data, String peerUrl) {
        RealEtcd etcd = new RealEtcd(data, peerUrl);
        try {
            etcd.process.awaitReady(etcd::isHealthy);
            return etcd;
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", stopping);
        }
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
    public String ctl(String... arguments) {
        return ctlWithInput("", arguments);
    }

    public String ctlWithInput(String input, String... arguments) {
        List<String> all = new ArrayList<>(List.of("--endpoints", process.clientUrl()));
        all.addAll(List.of(arguments));
        return run(ETCDCTL, input, all);
    }

    /** Runs etcdctl on files. */
    public static String offline(String... arguments) {
        return run(ETCDCTL, "", List.of(arguments));
    }

    /** Restores a snapshot as member {@code m} of a single-member cluster. */
    public static void restore(Path snapshot, Path data, String peerUrl) {
        restore(snapshot, data, peerUrl, "m=" + peerUrl);
    }

    public static void restore(Path snapshot, Path data, String peerUrl, String cluster) {
        List<String> arguments = new ArrayList<>(List.of("snapshot", "restore", snapshot.toString()));
        arguments.addAll(List.of("--data-dir", data.toString()));
        arguments.addAll(identity(peerUrl, cluster));
        run(EtcdProcess.restoreProgram(), "", arguments);
    }

    /** All encoded pairs at a revision. */
    public List<Bytes> at(long revision) {
        String json = ctl("get", "", "--from-key", "--rev", Long.toString(revision), "-w", "json");
        JsonElement kvs = JsonParser.parseString(json).getAsJsonObject().get("kvs");
        List<Bytes> pairs = new ArrayList<>();
        if (kvs != null) {
            kvs.getAsJsonArray().forEach(kv -> pairs.add(pair(kv.getAsJsonObject())));
        }
        return pairs;
    }

    private static Bytes pair(JsonObject kv) {
        KeyValue pair = KeyValue.newBuilder()
                .setKey(base64(kv, "key"))
                .setValue(base64(kv, "value"))
                .setCreateRevision(number(kv, "create_revision"))
                .setModRevision(number(kv, "mod_revision"))
                .setVersion(number(kv, "version"))
                .setLease(number(kv, "lease"))
                .build();
        return Bytes.wrapUnsafe(pair.toByteArray());
    }

    private static ByteString base64(JsonObject json, String name) {
        return json.has(name)
                ? ByteString.copyFrom(Base64.getDecoder().decode(json.get(name).getAsString()))
                : ByteString.EMPTY;
    }

    private static long number(JsonObject json, String name) {
        return json.has(name) ? json.get(name).getAsLong() : 0;
    }

    public int hash(long revision) {
        String json = ctl("endpoint", "hashkv", "--rev", Long.toString(revision), "-w", "json");
        JsonObject answer = JsonParser.parseString(json).getAsJsonArray().get(0).getAsJsonObject();
        return (int) answer.getAsJsonObject("HashKV").get("hash").getAsLong();
    }

    private static String run(Path program, String input, List<String> arguments) {
        List<String> command = new ArrayList<>(List.of(program.toString()));
        command.addAll(arguments);
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().put("ETCDCTL_API", "3");
        try {
            Path in = Files.writeString(Files.createTempFile("etcdctl", ".in"), input);
            Path out = Files.createTempFile("etcdctl", ".out");
            Path err = Files.createTempFile("etcdctl", ".err");
            try {
                Process process = builder.redirectInput(in.toFile())
                        .redirectOutput(out.toFile())
                        .redirectError(err.toFile())
                        .start();
                assertThat(end(process)).as(() -> command + ": " + text(err)).isZero();
                assertThat(text(err)).doesNotContain("Error:");
                return Files.readString(out);
            } finally {
                Files.delete(in);
                Files.delete(out);
                Files.delete(err);
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private static String text(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException failed) {
            return failed.toString();
        }
    }

    private static int end(Process process) {
        try {
            assertThat(process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
            return process.exitValue();
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", stopping);
        } finally {
            process.destroyForcibly();
        }
    }

    @Override
    public void close() {
        process.stop();
    }
}
