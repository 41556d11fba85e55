package dev.pharos.server.hostile;

import static dev.pharos.server.hostile.SocketIo.fill;
import static dev.pharos.server.hostile.SocketIo.say;

import dev.pharos.server.chaos.WireBytes;
import java.io.IOException;
import java.net.Socket;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Misuse of the peer port by a client that only knows what its pages contain. */
enum PeerAttack implements Attack {
    /** One message that is larger than the server's memory. */
    LONG_MESSAGE(target -> target.peers(1, socket -> {
        post(socket, "/raft", "2", 500_000_000);
        fill(socket, 500_000_000);
    })),

    /** Many messages of a permitted length that are never complete. */
    UNFINISHED_MESSAGES(target -> target.peers(60, socket -> {
        post(socket, "/raft", "2", 16_000_000);
        fill(socket, 15_900_000);
    })),

    /** Messages before snapshots whose stated length exceeds the limit. */
    LONG_SNAPSHOT_HEADS(target -> target.peers(6, socket -> {
        post(socket, "/raft/snapshot", "2", 70_000_000);
        say(socket, new WireBytes().number(60_000_000, 8));
        fill(socket, 59_900_000);
    })),

    /** The same with a permitted length. The messages are never complete. */
    UNFINISHED_SNAPSHOT_HEADS(target -> target.peers(200, socket -> {
        post(socket, "/raft/snapshot", "2", 5_000_000);
        say(socket, new WireBytes().number(4_000_000, 8));
        fill(socket, 3_900_000);
    })),

    /** The same with nearly the greatest length that the v2 keys of an etcd may have. */
    UNFINISHED_LONGEST_SNAPSHOT_HEADS(target -> target.peers(30, socket -> {
        post(socket, "/raft/snapshot", "2", 26_000_000);
        say(socket, new WireBytes().number(25_000_000, 8));
        fill(socket, 24_900_000);
    })),

    /** Complete but malformed messages before snapshots. The requests are rejected, but their bodies never end. */
    REJECTED_SNAPSHOT_HEADS(target -> target.peers(30, socket -> {
        // One at a time, so that none of them is evicted while it is incomplete.
        synchronized (target) {
            post(socket, "/raft/snapshot", "2", 17_000_000);
            say(socket, new WireBytes().number(16_000_000, 8));
            say(socket, "\0".repeat(16_000_000));
            SocketIo.readHead(socket);
        }
    })),

    /** Lease requests that are never complete. */
    UNFINISHED_QUESTIONS(target -> target.peers(600, socket -> {
        post(socket, "/leases", "2", 65_000);
        fill(socket, 64_000);
    })),

    /** Messages from a new member name each. A server that counts messages by name would use more and more memory. */
    MANY_NAMES(target -> target.peers(4, socket -> {
        for (int i = 0; !target.isOver(); i++) {
            post(socket, "/raft", i + "x".repeat(20_000), 1);
            say(socket, "x");
            SocketIo.readHead(socket);
            socket.getInputStream().readNBytes("error unmarshalling raft message\n".length());
        }
    }));

    private static final Pattern CLUSTER = Pattern.compile("(?i)X-Etcd-Cluster-ID: (\\w+)");

    // The action has no mutable state.
    @SuppressWarnings("ImmutableEnumChecker")
    private final Consumer<AttackTarget> deed;

    PeerAttack(Consumer<AttackTarget> deed) {
        this.deed = deed;
    }

    @Override
    public void on(AttackTarget target) {
        deed.accept(target);
    }

    /** Sends the headers of a request between members. The server reveals the cluster id that they need. */
    private static void post(Socket socket, String path, String from, int length) throws IOException {
        try (Socket other = new Socket(socket.getInetAddress(), socket.getPort())) {
            say(other, "GET /members HTTP/1.1\r\nHost: localhost\r\n\r\n");
            Matcher cluster = CLUSTER.matcher(SocketIo.readHead(other));
            if (!cluster.find()) {
                throw new IOException("the server does not say which cluster it belongs to");
            }
            say(
                    socket,
                    "POST " + path + " HTTP/1.1\r\nHost: localhost\r\nX-Server-From: " + from
                            + "\r\nX-Server-Version: 3.6.6\r\nX-Min-Cluster-Version: 3.0.0\r\nX-Etcd-Cluster-ID: "
                            + cluster.group(1) + "\r\nContent-Length: " + length + "\r\n\r\n");
        }
    }
}
