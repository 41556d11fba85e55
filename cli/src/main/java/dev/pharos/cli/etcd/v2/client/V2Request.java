package dev.pharos.cli.etcd.v2.client;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HexFormat;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;

/** A request of the v2 API. The methods that add to it change it and return it. */
public final class V2Request {
    private static final String UNRESERVED = "-_.~";
    private static final String ALLOWED_IN_PATH = UNRESERVED + "$&+,/:;=@";

    private final String method;
    private final String path;
    private final Map<String, String> query = new TreeMap<>();
    private final Map<String, String> form = new TreeMap<>();
    private String json = "";

    /**
     * Creates a request without parameters.
     *
     * @param path not escaped, such as {@code /v2/members}
     */
    public V2Request(String method, String path) {
        this.method = method;
        this.path = path;
    }

    /** A request for a key or a directory, whose leading slash is optional. */
    public static V2Request forKey(String method, String key) {
        return new V2Request(method, "/v2/keys" + canonicalPath(key));
    }

    /** The path with a leading slash, and without empty elements and dots. A trailing slash stays. */
    public static String canonicalPath(String path) {
        Deque<String> elements = new ArrayDeque<>();
        for (String element : path.split("/", -1)) {
            if (element.equals("..")) {
                elements.pollLast();
            } else if (!element.isEmpty() && !element.equals(".")) {
                elements.add(element);
            }
        }
        return "/" + String.join("/", elements) + (path.endsWith("/") && !elements.isEmpty() ? "/" : "");
    }

    public V2Request query(String name, String value) {
        query.put(name, value);
        return this;
    }

    /** Adds a field to the form in the body. */
    public V2Request form(String name, String value) {
        form.put(name, value);
        return this;
    }

    /** Sets a body of JSON, instead of a form. */
    public V2Request json(String body) {
        json = body;
        return this;
    }

    String method() {
        return method;
    }

    boolean isWrite() {
        return !method.equals("GET");
    }

    boolean hasBody() {
        return method.equals("PUT") || method.equals("POST");
    }

    boolean isWatch() {
        return query.containsKey("wait");
    }

    /** The escaped path and query. */
    String target() {
        return escape(path, ALLOWED_IN_PATH) + (query.isEmpty() ? "" : "?" + encode(query));
    }

    String body() {
        return json.isEmpty() ? encode(form) : json;
    }

    String contentType() {
        return json.isEmpty() ? "application/x-www-form-urlencoded" : "application/json";
    }

    private static String encode(Map<String, String> fields) {
        StringJoiner text = new StringJoiner("&");
        for (Map.Entry<String, String> field : fields.entrySet()) {
            text.add(field.getKey() + "="
                    + escape(field.getValue(), UNRESERVED + " ").replace(' ', '+'));
        }
        return text.toString();
    }

    private static String escape(String text, String allowed) {
        HexFormat hex = HexFormat.of().withUpperCase();
        StringBuilder escaped = new StringBuilder();
        for (int i = 0; i < text.length(); i++) {
            char next = text.charAt(i);
            if ((next < 0x80 && Character.isLetterOrDigit(next)) || allowed.indexOf(next) >= 0) {
                escaped.append(next);
            } else {
                escaped.append('%').append(hex.toHexDigits((byte) next));
            }
        }
        return escaped.toString();
    }
}
