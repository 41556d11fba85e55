package dev.pharos.kvstore.v2store;

/** A request of the v2 API is rejected with one of its error codes. */
public final class V2Exception extends RuntimeException {

    private static final long serialVersionUID = 1L;

    /** The errors that etcd 2.1 and later report. Clients compare the numbers and the messages. */
    public enum Code {
        KEY_NOT_FOUND(100, 404, "Key not found"),
        COMPARE_FAILED(101, 412, "Compare failed"),
        NOT_A_FILE(102, 403, "Not a file"),
        NOT_A_DIRECTORY(104, 400, "Not a directory"),
        KEY_EXISTS(105, 412, "Key already exists"),
        ROOT_READ_ONLY(107, 400, "Root is read only"),
        DIRECTORY_NOT_EMPTY(108, 403, "Directory not empty"),
        UNAUTHORIZED(110, 401, "The request requires user authentication"),
        PREVIOUS_VALUE_REQUIRED(201, 400, "PrevValue is Required in POST form"),
        TTL_NOT_A_NUMBER(202, 400, "The given TTL in POST form is not a number"),
        INDEX_NOT_A_NUMBER(203, 400, "The given index in POST form is not a number"),
        INVALID_FIELD(209, 400, "Invalid field"),
        INVALID_FORM(210, 400, "Invalid POST form"),
        REFRESH_WITH_VALUE(211, 400, "Value provided on refresh"),
        REFRESH_WITHOUT_TTL(212, 400, "A TTL must be provided on refresh"),
        RAFT_INTERNAL(300, 500, "Raft Internal Error"),
        HISTORY_CLEARED(401, 400, "The event in requested index is outdated and cleared");

        private final int number;
        private final int httpStatus;
        private final String message;

        Code(int number, int httpStatus, String message) {
            this.number = number;
            this.httpStatus = httpStatus;
            this.message = message;
        }

        int number() {
            return number;
        }

        public int httpStatus() {
            return httpStatus;
        }

        String message() {
            return message;
        }
    }

    private final Code code;
    private final String detail;
    private final long index;

    /** For a request that is rejected before it reaches the store. */
    public V2Exception(Code code, String detail) {
        this(code, detail, 0);
    }

    V2Exception(Code code, V2Path path, long index) {
        this(code, path.toKey().toStringUtf8(), index);
    }

    V2Exception(Code code, String detail, long index) {
        // No stack trace: a missing key is an ordinary result.
        super(code.message(), null, false, false);
        this.code = code;
        this.detail = detail;
        this.index = index;
    }

    public Code code() {
        return code;
    }

    /** The field {@code cause} of the response: usually the key. */
    public String detail() {
        return detail;
    }

    /** The index of the store when it rejected the request. */
    public long index() {
        return index;
    }
}
