package dev.pharos.benchmarks.cluster;

import dev.pharos.benchmarks.load.Endpoint;
import dev.pharos.benchmarks.load.LoadException;
import dev.pharos.kvstore.datadir.DurableDirectories;
import dev.pharos.wire.proto.etcdserverpb.StatusResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.IntUnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A cluster of member processes in one folder. Owned by the main thread. */
public final class ProcessCluster implements AutoCloseable {

    private static final long TIMEOUT_SECONDS = 120;
    private static final String QUOTA_BYTES = "8589934592";

    private final Path folder;
    private final List<MemberProcess> nodes = new ArrayList<>();

    /**
     * Starts the members and waits until all of them follow the same leader.
     *
     * @param port the first of consecutive ports, two for each member
     */
    public ProcessCluster(Path folder, List<String> program, int port, int size) throws InterruptedException {
        this(folder, program, port, size, IntUnaryOperator.identity());
    }

    /**
     * Starts members that reach each other through other ports than those at which they listen.
     *
     * @param route returns the port that leads to a member's peer port
     */
    public ProcessCluster(Path folder, List<String> program, int port, int size, IntUnaryOperator route)
            throws InterruptedException {
        this.folder = folder;
        try {
            Files.createDirectories(folder);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        String initialCluster = IntStream.range(0, size)
                .mapToObj(place -> "m" + place + "=" + url(route.applyAsInt(port + size + place)))
                .collect(Collectors.joining(","));
        for (int place = 0; place < size; place++) {
            String client = url(port + place);
            String peer = url(port + size + place);
            List<String> command = new ArrayList<>(program);
            command.addAll(List.of(
                    "--name",
                    "m" + place,
                    "--data-dir",
                    folder.resolve("m" + place).toString()));
            command.addAll(List.of("--listen-client-urls", client, "--advertise-client-urls", client));
            command.addAll(List.of(
                    "--listen-peer-urls",
                    peer,
                    "--initial-advertise-peer-urls",
                    url(route.applyAsInt(port + size + place))));
            command.addAll(List.of("--initial-cluster", initialCluster, "--quota-backend-bytes", QUOTA_BYTES));
            command.addAll(List.of("--log-level", "error"));
            nodes.add(
                    new MemberProcess(new Endpoint("127.0.0.1", port + place), command, folder.resolve("log" + place)));
        }
        nodes.forEach(MemberProcess::start);
        awaitOneLeader();
    }

    private static String url(int port) {
        return "http://127.0.0.1:" + port;
    }

    public List<MemberProcess> nodes() {
        return nodes;
    }

    public double cpuSeconds() {
        return nodes.stream().mapToDouble(MemberProcess::cpuSeconds).sum();
    }

    public MemberProcess leader() throws InterruptedException {
        for (MemberProcess process : nodes) {
            Optional<StatusResponse> status = process.status();
            if (status.isPresent()
                    && status.get().getLeader() == status.get().getHeader().getMemberId()) {
                return process;
            }
        }
        throw new LoadException("nobody leads", null);
    }

    MemberProcess follower() throws InterruptedException {
        MemberProcess leader = leader();
        return nodes.stream().filter(process -> process != leader).findFirst().orElseThrow();
    }

    public void awaitOneLeader() throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        while (true) {
            List<Long> leaders = new ArrayList<>();
            for (MemberProcess process : nodes) {
                process.status().ifPresent(status -> leaders.add(status.getLeader()));
            }
            if (leaders.size() == nodes.size()
                    && leaders.get(0) != 0
                    && leaders.stream().distinct().count() == 1) {
                return;
            }
            if (System.nanoTime() - deadline > 0) {
                throw new LoadException("no leader of all in " + folder, null);
            }
            Thread.sleep(20);
        }
    }

    /** Stops all members and deletes their data, but not their logs. */
    @Override
    public void close() {
        try {
            for (MemberProcess process : nodes) {
                process.stop();
            }
            for (int place = 0; place < nodes.size(); place++) {
                DurableDirectories.remove(folder.resolve("m" + place));
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
