package dev.pharos.cli.etcd.v2.client;

import java.util.List;

/** A failed request of the v2 API. The message has the wording of etcd's client. */
public final class V2CallException extends RuntimeException {
    public static final int KEY_NOT_FOUND = 100;
    public static final int NOT_A_DIRECTORY = 104;
    public static final int UNAUTHORIZED = 110;
    public static final int HISTORY_CLEARED = 401;

    private static final long serialVersionUID = 1;

    /** Why a request failed. */
    public enum Kind {
        /** No endpoint accepted a connection in time. */
        UNREACHABLE,
        /** An endpoint was reached, but gave no complete response, or one with a server error. */
        UNAVAILABLE,
        /** A server rejected the request, or its response isn't one of the v2 API. */
        REJECTED
    }

    private final Kind kind;
    private final int errorCode;
    private final long storeIndex;
    private final String errors;
    private final String hint;
    private final boolean isUntrusted;

    /** @param hint a line with advice; may be empty */
    V2CallException(Kind kind, String text, String hint) {
        this(kind, text, "", hint, false, 0, 0);
    }

    private V2CallException(
            Kind kind, String text, String errors, String hint, boolean isUntrusted, int errorCode, long storeIndex) {
        super(text, null, false, false);
        this.kind = kind;
        this.errors = errors;
        this.hint = hint;
        this.isUntrusted = isUntrusted;
        this.errorCode = errorCode;
        this.storeIndex = storeIndex;
    }

    /** An error of the keys API. */
    static V2CallException ofKey(int errorCode, String message, String cause, long index, String hint) {
        String text = errorCode + ": " + message + " (" + cause + ") [" + index + "]";
        return new V2CallException(Kind.REJECTED, text, "", hint, false, errorCode, index);
    }

    /**
     * No endpoint has given a usable response.
     *
     * @param isUntrusted whether one of them has a certificate that no trusted CA has signed
     */
    static V2CallException unavailable(Kind kind, List<String> errors, String hint, boolean isUntrusted) {
        StringBuilder text = new StringBuilder("client: etcd cluster is unavailable or misconfigured");
        StringBuilder lines = new StringBuilder();
        for (int i = 0; i < errors.size(); i++) {
            String line = "error #" + i + ": " + errors.get(i) + "\n";
            text.append("; ").append(line);
            lines.append(line);
        }
        return new V2CallException(kind, text.toString(), lines.toString(), hint, isUntrusted, 0, 0);
    }

    /** If a server's certificate isn't trusted, returns this failure with a hint at the flag for the CA. */
    public V2CallException withHintForCa(String flag) {
        if (!isUntrusted || !hint.isEmpty()) {
            return this;
        }
        String advice = "Hint: the server's certificate is not trusted; specify its CA file with " + flag;
        return new V2CallException(kind, text(), errors, advice, true, errorCode, storeIndex);
    }

    public Kind kind() {
        return kind;
    }

    /** The error code of the keys API; 0 for other failures. */
    public int errorCode() {
        return errorCode;
    }

    /** The index of the whole tree at the time of an error of the keys API; 0 for other failures. */
    public long storeIndex() {
        return storeIndex;
    }

    /** A line with advice, after a line feed; empty if there is none. */
    public String hintSuffix() {
        return hint.isEmpty() ? "" : "\n" + hint;
    }

    public String text() {
        return String.valueOf(getMessage());
    }

    /** Further lines for the user; may be empty. */
    public String details() {
        return errors + hint;
    }
}
