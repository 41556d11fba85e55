package dev.pharos.etcdctl.v2.client;

/** A failed request of the v2 API. The message has the wording of etcd's client. */
public final class V2CallException extends RuntimeException {
    public static final int KEY_NOT_FOUND = 100;
    public static final int NOT_A_DIRECTORY = 104;
    public static final int HISTORY_CLEARED = 401;

    private static final long serialVersionUID = 1;

    /** Why a request failed. */
    public enum Kind {
        /** No endpoint accepted a connection in time. */
        UNREACHABLE,
        /** An endpoint was reached, but gave no complete response, or one with a server error. */
        UNAVAILABLE,
        /** A server refused the request, or its response isn't one of the v2 API. */
        REFUSED
    }

    private final Kind kind;
    private final int errorCode;
    private final long storeIndex;
    private final String details;

    V2CallException(Kind kind, String text, String details) {
        this(kind, text, details, 0, 0);
    }

    private V2CallException(Kind kind, String text, String details, int errorCode, long storeIndex) {
        super(text, null, false, false);
        this.kind = kind;
        this.errorCode = errorCode;
        this.storeIndex = storeIndex;
        this.details = details;
    }

    static V2CallException refused(String text) {
        return new V2CallException(Kind.REFUSED, text, "");
    }

    /** An error of the keys API. */
    static V2CallException ofKey(int errorCode, String message, String cause, long index) {
        return new V2CallException(
                Kind.REFUSED, errorCode + ": " + message + " (" + cause + ") [" + index + "]", "", errorCode, index);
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
        int hint = details.indexOf("Hint: ");
        return hint < 0 ? "" : "\n" + details.substring(hint);
    }

    public String text() {
        return String.valueOf(getMessage());
    }

    /** Further lines for the user; may be empty. */
    public String details() {
        return details;
    }
}
