package dev.pharos.server.hostile;

import com.google.protobuf.ByteString;
import dev.pharos.server.blackbox.Connection;
import dev.pharos.server.chaos.Ports;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.etcdserverpb.DeleteRangeRequest;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import io.grpc.StatusRuntimeException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * A well-behaved client that is served during an attack. It continuously puts and gets a key, over gRPC on one
 * connection and over HTTP on new ones, and requests the member list from the peer port. A short pause limits its use
 * of the machine. Runs on its own thread.
 */
final class HonestClient implements AutoCloseable {

    private static final long PAUSE_NANOS = 2_000_000;

    /**
     * A shared machine may stall for several seconds. A server that starves a client does so for longer. The limit must
     * stay below the 30 seconds after which the server drops slow attackers, which would end a starvation.
     */
    private static final Duration LONGEST_STALL = Duration.ofSeconds(15);

    /** The time for a series of requests, which must stay below those 30 seconds too. */
    private static final Duration LONGEST_SERIES = Duration.ofSeconds(25);

    private static final String KEY = "honest";

    private final Ports ports;
    private final Connection connection;
    private final boolean isProxied;
    private final Thread thread = new Thread(this::run, "honest-client");
    private volatile boolean isOver;
    private int count;

    /** Guarded by {@code this}, like the field below. */
    private List<Long> nanos = new ArrayList<>();

    private List<String> failures = new ArrayList<>();

    private HonestClient(Ports ports, String grpcEndpoint) {
        this.ports = ports;
        this.connection = Connection.to(grpcEndpoint);
        this.isProxied = !grpcEndpoint.endsWith(":" + ports.client());
    }

    static HonestClient start(Ports ports, String grpcEndpoint) {
        HonestClient client = new HonestClient(ports, grpcEndpoint);
        client.thread.setDaemon(true);
        client.thread.start();
        return client;
    }

    /** A request that checks its response. */
    @FunctionalInterface
    private interface Request {
        void make() throws IOException;
    }

    private void run() {
        while (!isOver) {
            count++;
            timed("put", this::put);
            timed("get", this::get);
            timed("get what is large", this::getLarge);
            timed(
                    "get over HTTP",
                    () -> page(ports.client(), "POST /v3/kv/range", "{\"key\":\"aG9uZXN0\"}", "\"kvs\""));
            timed("members", () -> page(ports.peer(), "GET /members", "", "peerURLs"));
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    private void timed(String what, Request request) {
        long begun = System.nanoTime();
        String failure = "";
        try {
            request.make();
        } catch (IOException | StatusRuntimeException rejected) {
            failure = what + ": " + rejected;
        }
        long took = System.nanoTime() - begun;
        if (failure.isEmpty() && took >= LONGEST_STALL.toNanos()) {
            failure = what + ": took " + Duration.ofNanos(took);
        }
        synchronized (this) {
            if (failure.isEmpty()) {
                nanos.add(took);
            } else if (!isOver) {
                failures.add(failure);
            }
            notifyAll();
        }
    }

    private void put() {
        connection
                .kv()
                .put(PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(KEY))
                        .setValue(ByteString.copyFromUtf8(Integer.toString(count)))
                        .build());
    }

    private void get() throws IOException {
        RangeResponse answer = connection
                .kv()
                .range(RangeRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(KEY))
                        .build());
        String found = answer.getKvsCount() == 0
                ? "nothing"
                : answer.getKvs(0).getValue().toStringUtf8();
        if (!found.equals(Integer.toString(count))) {
            throw new IOException("found " + found + ", not " + count);
        }
    }

    /** Reads the large values that some attacks need. Without them, the response is nearly empty. */
    private void getLarge() throws IOException {
        RangeResponse answer;
        try {
            answer = connection.kv().range(ReaderAttack.LARGE);
        } catch (StatusRuntimeException failure) {
            // An agent holds a response whole. This one needs most of the share of the address, which the attackers
            // use.
            if (isProxied && EtcdError.in(failure).equals(Optional.of(EtcdError.TOO_MANY_REQUESTS))) {
                return;
            }
            throw failure;
        }
        if (answer.getKvsCount() != answer.getCount()) {
            throw new IOException("got " + answer.getKvsCount() + " pairs of " + answer.getCount());
        }
    }

    private static void page(int port, String request, String body, String expected) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout((int) LONGEST_STALL.toMillis());
            String whole = request + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Length: "
                    + body.length() + "\r\n\r\n" + body;
            socket.getOutputStream().write(whole.getBytes(StandardCharsets.US_ASCII));
            ByteArrayOutputStream answer = new ByteArrayOutputStream();
            socket.getInputStream().transferTo(answer);
            String text = answer.toString(StandardCharsets.UTF_8);
            if (!text.startsWith("HTTP/1.1 200") || !text.contains(expected)) {
                throw new IOException("answered " + text);
            }
        }
    }

    /** Stores the data that an attack needs. Large values of an earlier attack would only slow this client down. */
    void prepare(Attack attack) {
        connection
                .kv()
                .deleteRange(DeleteRangeRequest.newBuilder()
                        .setKey(ReaderAttack.LARGE.getKey())
                        .setRangeEnd(ReaderAttack.LARGE.getRangeEnd())
                        .build());
        attack.prepare(connection);
    }

    synchronized int answers() {
        return nanos.size();
    }

    /** Waits until {@link #answers} has reached a number, but at most for {@link #LONGEST_SERIES}. */
    synchronized void awaitAnswers(int count) throws InterruptedException {
        long deadline = System.nanoTime() + LONGEST_SERIES.toNanos();
        while (nanos.size() < count && deadline - System.nanoTime() > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
        }
    }

    synchronized void awaitCurrentRequest() throws InterruptedException {
        int before = nanos.size() + failures.size();
        while (nanos.size() + failures.size() == before) {
            wait();
        }
    }

    /** Returns how the client was served since the last call. Waits until the current request has ended. */
    synchronized ServiceQuality service() throws InterruptedException {
        awaitCurrentRequest();
        ServiceQuality service = ServiceQuality.of(nanos, failures);
        nanos = new ArrayList<>();
        failures = new ArrayList<>();
        return service;
    }

    @Override
    public void close() {
        isOver = true;
        connection.close();
        try {
            thread.join();
        } catch (InterruptedException interruption) {
            Thread.currentThread().interrupt();
            throw new AssertionError(interruption);
        }
    }
}
