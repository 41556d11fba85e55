package dev.pharos.server.hostile;

import static dev.pharos.server.hostile.SocketIo.say;

import com.google.protobuf.ByteString;
import dev.pharos.server.chaos.RandomInput;
import dev.pharos.server.chaos.WireBytes;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/** Misuse of the HTTP/2 frames that carry gRPC. */
enum GrpcAttack implements Attack {
    /** Messages whose stated length exceeds the limit. */
    TOO_LONG_MESSAGES(target -> target.clients(100, socket -> message(target, socket, 17_000_000, 16_000))),

    /** Messages of a permitted length that are never complete. */
    UNFINISHED_MESSAGES(target -> target.clients(400, socket -> message(target, socket, 2_000_000, 16_000))),

    /** The same in frames of a few bytes, each of which could occupy a whole buffer. */
    TINY_FRAMES(target -> target.clients(20, socket -> message(target, socket, 2_000_000, 3))),

    /** The same in frames that gRPC copies into larger arrays while the message is incomplete. */
    SMALL_FRAMES(target -> target.clients(400, socket -> message(target, socket, 2_000_000, 1_000))),

    /** Complete requests on calls that the client never half-closes, so that there is no response. */
    UNENDED_REQUESTS(target -> target.clients(40, GrpcAttack::keepRequestsOpen)),

    /** Transactions with very many empty operations, each of which would become an object. */
    EMPTY_OPERATIONS(target -> target.clients(16, socket -> {
        say(socket, new WireBytes().http2WithoutFlowControl());
        for (int stream = 1; !target.isOver(); stream += 2) {
            send(socket, "/etcdserverpb.KV/Txn", stream, WireBytes.END_STREAM, emptyOperations());
        }
    })),

    /** Requests with unknown fields, which are stored with the known ones. */
    UNKNOWN_FIELDS(target -> target.clients(16, socket -> {
        say(socket, new WireBytes().http2WithoutFlowControl());
        for (int stream = 1; !target.isOver(); stream += 2) {
            send(socket, "/etcdserverpb.KV/Put", stream, WireBytes.END_STREAM, unknownFields());
        }
    })),

    /** Calls without any message. */
    SILENT_CALLS(target -> target.clients(20, socket -> {
        say(socket, new WireBytes().http2());
        for (int first = 1; first < 40_000; first += 2_000) {
            WireBytes calls = new WireBytes();
            for (int stream = first; stream < first + 2_000; stream += 2) {
                calls.call(stream, "/etcdserverpb.KV/Put");
            }
            say(socket, calls);
        }
    })),

    /** Calls of unknown methods. The errors contain the long names, and the client never reads them. */
    UNREAD_REJECTIONS(target -> target.clients(4, socket -> {
        say(socket, new WireBytes().http2());
        String unknown = "/" + "%".repeat(100) + "/x";
        for (int first = 1; !target.isOver(); first += 2_000) {
            WireBytes calls = new WireBytes();
            for (int stream = first; stream < first + 2_000; stream += 2) {
                calls.call(stream, unknown);
            }
            say(socket, calls);
        }
    })),

    /** Streams that take no responses, and whose further requests wait in the server, each in a frame of its own. */
    QUEUED_REQUESTS(target -> target.clients(8, socket -> {
        byte[] noWindow = new WireBytes().number(4, 2).number(0, 4).bytes();
        say(socket, new WireBytes().say(WireBytes.PREFACE).frame(WireBytes.SETTINGS, 0, 0, noWindow));
        byte[] renewal = new WireBytes().say(0).number(0, 4).bytes();
        for (int stream = 1; stream < 20 && !target.isOver(); stream += 2) {
            WireBytes requests = new WireBytes().call(stream, "/etcdserverpb.Lease/LeaseKeepAlive");
            for (int i = 0; i < 100_000; i++) {
                requests.frame(WireBytes.DATA, 0, stream, renewal);
            }
            say(socket, requests);
        }
    })),

    /** Calls that the server ends for a malformed request, and whose streams the client leaves open. */
    ENDED_CALLS(target -> target.clients(2, socket -> {
        say(socket, new WireBytes().http2());
        byte[] malformed = new WireBytes().say(0).number(1, 4).say(0xff).bytes();
        for (int first = 1; !target.isOver(); first += 2_000) {
            WireBytes calls = new WireBytes();
            for (int stream = first; stream < first + 2_000; stream += 2) {
                calls.call(stream, "/etcdserverpb.Watch/Watch").frame(WireBytes.DATA, 0, stream, malformed);
            }
            say(socket, calls);
            socket.getInputStream()
                    .skipNBytes(Math.max(1, socket.getInputStream().available()));
        }
    })),

    /** Random bytes, frames and damaged requests, each on a new connection. */
    RANDOM_INPUT(target -> target.insistingClients(4, socket -> {
        socket.getOutputStream().write(new RandomInput(new SplittableRandom()).next());
        socket.setSoTimeout(20);
        socket.getInputStream().readNBytes(1 << 16);
        throw new EOFException();
    })),

    /** Headers that are never complete. */
    ENDLESS_HEADERS(target -> target.clients(400, socket -> {
        say(socket, new WireBytes().http2().frame(WireBytes.HEADERS, 0, 1, new byte[] {0, 1, 'a', 1, 'b'}));
        while (!target.isOver()) {
            say(socket, new WireBytes().frame(WireBytes.CONTINUATION, 0, 1, new byte[] {0, 1, 'a', 1, 'b'}));
        }
    }));

    /** Slightly less than the maximum length of a request. */
    private static final int LONG_BYTES = 2_000_000;

    private static final int FRAME_BYTES = 16_000;

    // The action has no mutable state.
    @SuppressWarnings("ImmutableEnumChecker")
    private final Consumer<AttackTarget> deed;

    GrpcAttack(Consumer<AttackTarget> deed) {
        this.deed = deed;
    }

    @Override
    public void on(AttackTarget target) {
        deed.accept(target);
    }

    private static void keepRequestsOpen(Socket socket) throws IOException {
        byte[] put = PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("unended"))
                .setValue(ByteString.copyFrom(new byte[1_000_000]))
                .build()
                .toByteArray();
        say(socket, new WireBytes().http2());
        for (int stream = 1; stream < 50; stream += 2) {
            send(socket, "/etcdserverpb.KV/Put", stream, 0, put);
        }
    }

    private static byte[] emptyOperations() {
        byte[] operations = new byte[LONG_BYTES];
        for (int at = 0; at < operations.length; at += 2) {
            operations[at] = TxnRequest.SUCCESS_FIELD_NUMBER << 3 | 2;
        }
        return operations;
    }

    /** Returns numeric fields, each with a tag of four bytes. */
    private static byte[] unknownFields() {
        byte[] fields = new byte[LONG_BYTES];
        int tag = 1 << 21;
        for (int at = 0; at < fields.length; at += 5) {
            for (int i = 0; i < 4; i++) {
                fields[at + i] = (byte) (tag >> (7 * i) | (i < 3 ? 0x80 : 0));
            }
            tag += 1 << 3;
        }
        return fields;
    }

    private static void send(Socket socket, String method, int stream, int endFlags, byte[] message)
            throws IOException {
        WireBytes request = new WireBytes()
                .call(stream, method)
                .frame(
                        WireBytes.DATA,
                        0,
                        stream,
                        new WireBytes().say(0).number(message.length, 4).bytes());
        for (int at = 0; at < message.length; at += FRAME_BYTES) {
            int end = Math.min(message.length, at + FRAME_BYTES);
            request.frame(
                    WireBytes.DATA, end == message.length ? endFlags : 0, stream, Arrays.copyOfRange(message, at, end));
        }
        say(socket, request);
    }

    /** Sends a message without its end, in frames of this size. Doesn't read the responses. */
    private static void message(AttackTarget target, Socket socket, int length, int frameBytes) throws IOException {
        say(socket, new WireBytes().http2().call(1, "/etcdserverpb.KV/Put"));
        say(
                socket,
                new WireBytes()
                        .frame(
                                WireBytes.DATA,
                                0,
                                1,
                                new WireBytes().say(0).number(length, 4).bytes()));
        byte[] frame = new WireBytes()
                .frame(WireBytes.DATA, 0, 1, new byte[frameBytes])
                .bytes();
        for (int left = length - 1; left > frameBytes && !target.isOver(); left -= frameBytes) {
            socket.getOutputStream().write(frame);
        }
    }
}
