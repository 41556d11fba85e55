package dev.pharos.cli.etcd.v2.client;

/** A failed request of the v2 API. The message has the wording of etcd's client. */
public final class V2CallException extends RuntimeException {
    public static final int KEY_NOT_FOUND = 100;
    public static final int NOT_A_DIRECTORY = 104;
    public static final int UNAUTHORIZED = 110;
    public static final int HISTORY_CLEARED = 401;

    /** Go's wording for a certificate that no trusted CA has signed. */
    static final String UNKNOWN_AUTHORITY = "x509: certificate signed by unknown authority";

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
    static V2CallException ofKey(int errorCode, String message, String cause, long index, String details) {
        String text = errorCode + ": " + message + " (" + cause + ") [" + index + "]";
        return new V2CallException(Kind.REFUSED, text, details, errorCode, index);
    }

    /** If a server's certificate isn't trusted, returns this failure with a hint at the flag for the CA. */
    public V2CallException withHintForCa(String flag) {
        if (!details.contains(UNKNOWN_AUTHORITY) || !hintSuffix().isEmpty()) {
            return this;
        }
        String hint = "Hint: the certificate of the server isn't trusted; name the file of its CA with " + flag;
        return new V2CallException(kind, text(), details + hint, errorCode, storeIndex);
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
