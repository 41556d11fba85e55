package dev.pharos.cli.etcd.v2.client;

import dev.pharos.cli.etcd.v2.client.V2CallException.Kind;
import java.util.Optional;

/**
 * A complete response of the v2 API.
 *
 * @param storeIndex the header {@code X-Etcd-Index}; 0 without it
 */
public record V2Response(int status, long storeIndex, String body) {
    private static final int NOT_FOUND = 404;
    private static final String NO_V2_API = "Hint: this URL has no v2 API;"
            + " use the client port of the server, not its peer port, and start the server with --enable-v2";

    public boolean isSuccess() {
        return status / 100 == 2;
    }

    /**
     * The body of a successful response.
     *
     * @throws V2CallException if the response is an error, or not JSON
     */
    public V2JsonObject json() {
        requireSuccess();
        return V2JsonObject.parse(body).orElseThrow(() -> invalid(""));
    }

    /**
     * Checks the status.
     *
     * @throws V2CallException if the response is an error
     */
    public void requireSuccess() {
        if (!isSuccess()) {
            throw failure();
        }
    }

    /**
     * The body of a successful response of the keys API.
     *
     * @throws V2CallException if the response is an error, or has no node
     */
    public V2KeysResult event() {
        V2JsonObject json = json();
        V2ResponseNode node = V2ResponseNode.of(json.object("node").orElseThrow(() -> invalid("")));
        return new V2KeysResult(
                json.string("action"), node, json.object("prevNode").map(V2ResponseNode::of), storeIndex);
    }

    V2CallException failure() {
        Optional<V2JsonObject> parsed = V2JsonObject.parse(body);
        if (parsed.isEmpty()) {
            return invalid(status == NOT_FOUND ? NO_V2_API : "");
        }
        V2JsonObject error = parsed.get();
        // Only Pharos explains its errors.
        String hint = error.string("explanation").isEmpty() ? "" : "Hint: " + error.string("explanation");
        int code = (int) error.number("errorCode");
        if (code != 0) {
            return V2CallException.ofKey(
                    code, error.string("message"), error.string("cause"), error.number("index"), hint);
        }
        return error.string("message").isEmpty()
                ? new V2CallException(Kind.REJECTED, "unexpected status code " + status, "")
                : new V2CallException(Kind.REJECTED, error.string("message"), hint);
    }

    static V2CallException invalid(String hint) {
        return new V2CallException(
                Kind.REJECTED,
                "client: response is invalid json. The endpoint is probably not valid etcd cluster endpoint.",
                hint);
    }

    /**
     * A successful response of the keys API: the result of a request, or a change that a watch reports.
     *
     * @param action such as {@code set}, {@code compareAndSwap} or {@code expire}
     * @param storeIndex the index of the whole tree, from the header {@code X-Etcd-Index}
     */
    public record V2KeysResult(String action, V2ResponseNode node, Optional<V2ResponseNode> previous, long storeIndex) {
        /** Whether the node no longer exists. */
        public boolean isRemoval() {
            return action.equals("delete") || action.equals("compareAndDelete") || action.equals("expire");
        }
    }
}
