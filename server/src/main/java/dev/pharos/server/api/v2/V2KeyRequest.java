package dev.pharos.server.api.v2;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.pharos.kvstore.v2store.V2Exception;
import dev.pharos.kvstore.v2store.V2Exception.Code;
import dev.pharos.kvstore.v2store.V2Listing.Scope;
import dev.pharos.kvstore.v2store.V2Path;
import dev.pharos.kvstore.v2store.V2Store;
import dev.pharos.server.network.http.RequestHead;
import dev.pharos.wire.internal.GoStrings;
import dev.pharos.wire.proto.etcdserverpb.Request;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * A request under {@code /v2/keys}.
 *
 * @param fields the parameters, as the log has them
 * @param hasTrailingSlash whether the URL ends with a slash, which the patterns of v2 roles see
 * @param omitsNodes the parameter {@code noValueOnSuccess}
 */
record V2KeyRequest(V2Path path, Request fields, boolean hasTrailingSlash, boolean omitsNodes) {

    static final String PATH = "/v2/keys";

    private static final int MAX_KEY_BYTES = 4096;

    /**
     * For the length of a key times its depth: a write creates a row for each missing directory, with its whole path.
     */
    private static final int MAX_PATH_BYTES = 128 * 1024;

    private static final long NANOS_PER_SECOND = 1_000_000_000;
    private static final String FORM_TYPE = "application/x-www-form-urlencoded";

    /**
     * Parses a request. If there are several errors, it reports the same error as etcd.
     *
     * @param target the path and the query as they were sent, one character for each byte
     * @throws V2Exception if the request is invalid
     */
    static V2KeyRequest parse(RequestHead head, String target, byte[] body) {
        byte[] url = target.getBytes(ISO_8859_1);
        int question = Form.find(url, 0, url.length, '?');
        Form form = new Form();
        if (hasForm(head)) {
            form.add(body, 0);
        }
        form.add(url, question + 1);
        ByteString key = Form.decode(url, 0, question, '+').substring(PATH.length());
        V2Path path = V2Path.KEYS.resolve(key);
        long length = path.toKey().size();
        if (length > MAX_KEY_BYTES || length * (path.depth() - 1) > MAX_PATH_BYTES) {
            throw new V2Exception(
                    Code.INVALID_FIELD,
                    "the key is too long: its length must not exceed " + MAX_KEY_BYTES
                            + " bytes, and its length times its number of path components must not exceed "
                            + MAX_PATH_BYTES);
        }
        Request.Builder fields = Request.newBuilder().setMethod(head.method()).setPathBytes(path.toBytes());
        readOptions(form, fields);
        boolean omitsNodes = form.flag("noValueOnSuccess");
        readWrite(form, fields);
        return new V2KeyRequest(path, fields.build(), head.path().endsWith("/"), omitsNodes);
    }

    private static boolean hasForm(RequestHead head) {
        return (head.method().equals("PUT") || head.method().equals("POST"))
                && head.mediaType().equals(FORM_TYPE);
    }

    private static void readOptions(Form form, Request.Builder fields) {
        fields.setPrevIndex(form.number("prevIndex", Code.INDEX_NOT_A_NUMBER))
                .setSince(form.number("waitIndex", Code.INDEX_NOT_A_NUMBER))
                .setRecursive(form.flag("recursive"))
                .setSorted(form.flag("sorted"))
                .setWait(form.flag("wait"))
                .setDir(form.flag("dir"))
                .setQuorum(form.flag("quorum"))
                .setStream(form.flag("stream"))
                .setPrevValueBytes(form.bytes("prevValue"));
        if (fields.getWait() && !fields.getMethod().equals("GET")) {
            throw new V2Exception(Code.INVALID_FIELD, "\"wait\" can only be used with GET requests");
        }
        if (form.has("prevValue") && form.bytes("prevValue").isEmpty()) {
            throw new V2Exception(Code.PREVIOUS_VALUE_REQUIRED, "\"prevValue\" cannot be empty");
        }
    }

    private static void readWrite(Form form, Request.Builder fields) {
        fields.setValBytes(form.bytes("value"));
        if (!form.bytes("ttl").isEmpty()) {
            fields.setExpiration(expiration(form.number("ttl", Code.TTL_NOT_A_NUMBER)));
        }
        if (form.has("prevExist")) {
            fields.setPrevExist(form.flag("prevExist", "prevExist"));
        }
        if (form.has("refresh")) {
            fields.setRefresh(form.flag("refresh", "refresh"));
        }
        if (fields.getRefresh() && !fields.getValBytes().isEmpty()) {
            throw new V2Exception(Code.REFRESH_WITH_VALUE, "A value was provided on a refresh");
        }
        if (fields.getRefresh() && !fields.hasExpiration()) {
            throw new V2Exception(Code.REFRESH_WITHOUT_TTL, "No TTL value set");
        }
    }

    /** Caps the expiration at the year 2262, because the log cannot represent a later time. */
    private static long expiration(long unsignedSeconds) {
        long now = V2Store.now();
        long longest = (Long.MAX_VALUE - now) / NANOS_PER_SECOND;
        return now
                + (Long.compareUnsigned(unsignedSeconds, longest) < 0 ? unsignedSeconds : longest) * NANOS_PER_SECOND;
    }

    boolean isWrite() {
        return !fields.getMethod().equals("GET") && !fields.getMethod().equals("HEAD");
    }

    Scope scope() {
        return fields.getRecursive() ? Scope.DESCENDANTS : Scope.CHILDREN;
    }

    /** URL-encoded parameters. The first value of each name counts. Values may be any bytes. */
    private static final class Form {
        private static final int MAX_PARAMETERS = 100;
        private static final Set<String> TRUE = Set.of("1", "t", "T", "TRUE", "true", "True");
        private static final Set<String> FALSE = Set.of("0", "f", "F", "FALSE", "false", "False");

        private final Map<String, ByteString> values = new HashMap<>();
        private int count;

        void add(byte[] text, int from) {
            for (int start = from, end; start < text.length; start = end + 1) {
                end = find(text, start, text.length, '&');
                int equals = find(text, start, end, '=');
                if (++count > MAX_PARAMETERS) {
                    throw new V2Exception(
                            Code.INVALID_FORM,
                            "more than " + MAX_PARAMETERS + " parameters; encode & in a value as %26");
                }
                values.putIfAbsent(
                        decode(text, start, equals, ' ').toStringUtf8(),
                        decode(text, Math.min(end, equals + 1), end, ' '));
            }
        }

        /** Returns the position of a character, or the end. */
        static int find(byte[] text, int from, int end, char wanted) {
            int position = from;
            while (position < end && text[position] != wanted) {
                position++;
            }
            return position;
        }

        /** @param plus what a plus sign stands for */
        static ByteString decode(byte[] text, int from, int end, char plus) {
            if (isLiteral(text, from, end)) {
                return UnsafeByteOperations.unsafeWrap(text, from, end - from);
            }
            byte[] decoded = new byte[end - from];
            int length = 0;
            for (int at = from; at < end; at += text[at] == '%' ? 3 : 1) {
                decoded[length++] = text[at] == '%' ? escaped(text, at, end) : text[at] == '+' ? (byte) plus : text[at];
            }
            return UnsafeByteOperations.unsafeWrap(decoded, 0, length);
        }

        private static boolean isLiteral(byte[] text, int from, int end) {
            for (int at = from; at < end; at++) {
                if (text[at] == '%' || text[at] == '+') {
                    return false;
                }
            }
            return true;
        }

        private static byte escaped(byte[] text, int at, int end) {
            int value = at + 2 < end ? Character.digit(text[at + 1], 16) << 4 | Character.digit(text[at + 2], 16) : -1;
            if (value < 0) {
                String escape = new String(text, at, Math.min(3, end - at), ISO_8859_1);
                throw new V2Exception(Code.INVALID_FORM, "invalid URL escape " + GoStrings.quote(escape));
            }
            return (byte) value;
        }

        boolean has(String name) {
            return values.containsKey(name);
        }

        ByteString bytes(String name) {
            return values.getOrDefault(name, ByteString.EMPTY);
        }

        boolean flag(String name) {
            return has(name) && flag(name, '"' + name + '"');
        }

        boolean flag(String name, String nameInError) {
            String text = bytes(name).toStringUtf8();
            if (!TRUE.contains(text) && !FALSE.contains(text)) {
                throw new V2Exception(Code.INVALID_FIELD, "invalid value for " + nameInError);
            }
            return TRUE.contains(text);
        }

        /** Returns an unsigned number; 0 if it isn't given. */
        long number(String name, Code error) {
            if (!has(name)) {
                return 0;
            }
            String text = bytes(name).toString(ISO_8859_1);
            try {
                // Java would accept a plus sign.
                return Long.parseUnsignedLong(text.replace('+', '-'));
            } catch (NumberFormatException invalid) {
                throw new V2Exception(error, "invalid value for \"" + name + "\"");
            }
        }
    }
}
