package dev.pharos.server.hostile;

import static dev.pharos.server.hostile.SocketIo.fill;
import static dev.pharos.server.hostile.SocketIo.say;

import dev.pharos.server.chaos.WireBytes;
import java.io.IOException;
import java.net.Socket;
import java.util.function.Consumer;

/** Misuse of HTTP/1.1 and WebSockets. */
enum HttpAttack implements Attack {
    /** JSON requests that are never complete, on many connections. */
    UNFINISHED_JSON(target -> target.clients(100, socket -> {
        say(socket, "POST /v3/kv/put HTTP/1.1\r\nHost: localhost\r\nContent-Length: 4194304\r\n\r\n{\"key\":\"");
        fill(socket, 4_000_000);
    })),

    /** JSON transactions with very many empty operations, each of which would become an object. */
    EMPTY_OPERATIONS(target -> target.clients(16, socket -> {
        String request = "{\"success\":[" + "{},".repeat(1_300_000) + "{}]}";
        while (!target.isOver()) {
            say(
                    socket,
                    "POST /v3/kv/txn HTTP/1.1\r\nHost: localhost\r\nContent-Length: " + request.length() + "\r\n\r\n");
            say(socket, request);
        }
    })),

    /** Requests with long headers, pipelined behind a watch that never ends. */
    HEADS_BEHIND_A_WATCH(target -> target.clients(100, socket -> {
        watch(socket, "");
        while (!target.isOver()) {
            say(socket, "GET /version HTTP/1.1\r\nHost: localhost\r\n");
            for (int i = 0; i < 8; i++) {
                say(socket, "X-" + i + ": " + "a".repeat(30_000) + "\r\n");
            }
            say(socket, "\r\n");
        }
    })),

    /** Short requests behind a watch. They use many times their size in memory. */
    REQUESTS_BEHIND_A_WATCH(target -> target.clients(100, socket -> {
        watch(socket, "");
        while (!target.isOver()) {
            say(socket, "GET / HTTP/1.1\r\nHost: localhost\r\n\r\n".repeat(1_000));
        }
    })),

    /** Watches whose long headers could be kept until the watches end. */
    WATCHES_WITH_LONG_HEADS(target -> target.clients(600, socket -> watch(socket, "a:b\r\n".repeat(6_000)))),

    /** Headers that are never complete, with as many lines as possible. */
    ENDLESS_HEADS(target -> target.clients(600, socket -> {
        say(socket, "GET /version HTTP/1.1\r\n");
        say(socket, "a:b\r\n".repeat(6_000));
    })),

    /** Trailers that are never complete. */
    ENDLESS_TRAILERS(target -> target.clients(600, socket -> {
        say(socket, "POST /v3/kv/range HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n");
        say(socket, "a:b\r\n".repeat(6_000));
    })),

    /** Chunks of one byte, each with a long extension. */
    REMARKS_ON_CHUNKS(target -> target.clients(20, socket -> {
        say(socket, "POST /v3/kv/put HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\n\r\n");
        while (!target.isOver()) {
            say(socket, "1;a=" + "b".repeat(15_000) + "\r\n \r\n");
        }
    })),

    /** Repeated requests for long pages whose responses are never read. */
    UNREAD_PAGES(target -> target.clients(20, socket -> {
        while (!target.isOver()) {
            say(socket, "GET /metrics HTTP/1.1\r\nHost: localhost\r\n\r\n".repeat(100));
        }
    })),

    /** WebSocket frames that are never complete. */
    UNFINISHED_FRAMES(target -> target.clients(100, socket -> {
        websocket(socket);
        say(socket, new WireBytes().say(0x81).say(0xff).number(4_000_000, 8).number(0, 4));
        fill(socket, 3_900_000);
    })),

    /** WebSocket messages whose fragments never end. */
    ENDLESS_FRAGMENTS(target -> target.clients(100, socket -> {
        websocket(socket);
        say(socket, new WireBytes().say(0x01).say(0x81).number(0, 4).say("{"));
        while (!target.isOver()) {
            say(socket, new WireBytes().say(0x00).say(0xfe).number(60_000, 2).number(0, 4));
            fill(socket, 60_000);
        }
    })),

    /** WebSocket pings whose responses are never read. */
    UNREAD_PONGS(target -> target.clients(20, socket -> {
        websocket(socket);
        byte[] ping = new WireBytes()
                .say(0x89)
                .say(0xfd)
                .number(0, 4)
                .say("x".repeat(125))
                .bytes();
        while (!target.isOver()) {
            socket.getOutputStream().write(ping);
        }
    })),

    /** Forms of the v2 API that are never complete. */
    UNFINISHED_V2_FORMS(target -> target.clients(100, socket -> {
        say(socket, v2Put("k", 4_194_304));
        fill(socket, 4_000_000);
    })),

    /** Listings, values and events of the v2 API that are large and never read. */
    UNREAD_V2_RESPONSES(target -> target.clients(1, writer -> {
        target.clients(100, socket -> say(socket, v2Get("large?wait=true&stream=true&recursive=true")));
        String form = "value=" + "v".repeat(1_000_000);
        for (int key = 0; key < 8; key++) {
            say(writer, v2Put("large/" + key + "?noValueOnSuccess=true", form.length()) + form);
            SocketIo.readHead(writer);
        }
        target.clients(100, socket -> say(socket, v2Get("large")));
        target.clients(200, socket -> say(socket, v2Get("large/0").repeat(8)));
    })),

    /** Short writes of the v2 API whose results contain a large value. */
    V2_WRITES_WITH_LARGE_RESULTS(target -> target.clients(1, writer -> {
        String form = "value=" + "v".repeat(1_400_000);
        say(writer, v2Put("big?noValueOnSuccess=true", form.length()) + form);
        SocketIo.readHead(writer);
        target.clients(300, socket -> say(socket, v2Put("big?prevValue=other", 0)));
        target.clients(300, socket -> say(socket, v2Put("big?refresh=true&ttl=600", 0)));
    })),

    /** Pages of the console that are expensive to render, and never read. */
    UNREAD_CONSOLE_PAGES(target -> target.clients(
            300,
            socket -> say(
                    socket,
                    "GET /ui/api/services?filter=a+b+" + socket.getLocalPort()
                            + " HTTP/1.1\r\nHost: localhost\r\nAccept: text/event-stream\r\n\r\n"))),

    /** Requests that arrive one byte at a time, with pauses. */
    SLOW_HEADS(target -> target.clients(600, socket -> {
        for (String next = "GET /"; !target.isOver(); next = "x") {
            say(socket, next);
            target.rest();
        }
    }));

    // The action has no mutable state.
    @SuppressWarnings("ImmutableEnumChecker")
    private final Consumer<AttackTarget> deed;

    HttpAttack(Consumer<AttackTarget> deed) {
        this.deed = deed;
    }

    @Override
    public void on(AttackTarget target) {
        deed.accept(target);
    }

    private static void watch(Socket socket, String headers) throws IOException {
        String body = "{\"create_request\":{\"key\":\"aG9zdGlsZQ==\"}}";
        say(
                socket,
                "POST /v3/watch HTTP/1.1\r\nHost: localhost\r\n" + headers + "Content-Length: " + body.length()
                        + "\r\n\r\n");
        say(socket, body);
    }

    private static void websocket(Socket socket) throws IOException {
        say(
                socket,
                String.join(
                        "\r\n",
                        "GET /v3/watch HTTP/1.1",
                        "Host: localhost",
                        "Upgrade: websocket",
                        "Connection: Upgrade",
                        "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==",
                        "Sec-WebSocket-Version: 13",
                        "\r\n"));
        SocketIo.readHead(socket);
    }

    static String v2Get(String key) {
        return "GET /v2/keys/" + key + " HTTP/1.1\r\nHost: localhost\r\n\r\n";
    }

    static String v2Put(String key, int length) {
        return "PUT /v2/keys/" + key
                + " HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/x-www-form-urlencoded\r\n"
                + "Content-Length: " + length + "\r\n\r\n";
    }
}
