package dev.pharos.kvstore.v2store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * An absolute path in the v2 tree, without empty components, {@code .} and {@code ..}. It may contain any bytes.
 *
 * @param latin1 one character for each byte
 */
public record V2Path(String latin1) {

    static final V2Path ROOT = new V2Path("/");

    /** Where etcd keeps its members. Here, they are in the cluster state instead. */
    static final V2Path CLUSTER = new V2Path("/0");

    /** The directory that clients see as {@code /}. */
    public static final V2Path KEYS = new V2Path("/1");

    /** The users and roles of the v2 API. */
    public static final V2Path AUTH = new V2Path("/2");

    /** Has the value {@code true} while clients of the v2 API need its users. */
    public static final V2Path AUTH_ENABLED = new V2Path("/2/enabled");

    static V2Path of(ByteString path) {
        return ROOT.resolve(path);
    }

    /** Returns a path below this one, or this one. No {@code ..} leads out of it. */
    public V2Path resolve(ByteString relative) {
        String text = relative.toString(ISO_8859_1);
        if (isClean(text)) {
            return new V2Path(equals(ROOT) ? text : latin1.concat(text));
        }
        Deque<String> names = new ArrayDeque<>();
        for (String name : text.split("/", -1)) {
            if (name.equals("..")) {
                names.pollLast();
            } else if (!name.isEmpty() && !name.equals(".")) {
                names.add(name);
            }
        }
        return names.isEmpty() ? this : new V2Path(childPrefix() + String.join("/", names));
    }

    /** Whether a string is certainly a normalized path already, as in most requests. */
    private static boolean isClean(String text) {
        return text.startsWith("/") && !text.endsWith("/") && !text.contains("//") && !text.contains("/.");
    }

    public V2Path resolve(String relative) {
        return resolve(ByteString.copyFromUtf8(relative));
    }

    /** The prefix with which all paths below this one begin. */
    String childPrefix() {
        return equals(ROOT) ? latin1 : latin1 + "/";
    }

    /** The parent of the root is the root. */
    V2Path parent() {
        int slash = latin1.lastIndexOf('/');
        return slash == 0 ? ROOT : new V2Path(latin1.substring(0, slash));
    }

    /** The last component, read as UTF-8. */
    public String name() {
        return ByteString.copyFrom(latin1.substring(latin1.lastIndexOf('/') + 1), ISO_8859_1)
                .toStringUtf8();
    }

    /** The number of components. */
    public long depth() {
        int slashes = 0;
        for (int at = latin1.indexOf('/'); at >= 0; at = latin1.indexOf('/', at + 1)) {
            slashes++;
        }
        return slashes;
    }

    /** Whether this directory always exists and can't be changed. */
    boolean isBuiltIn() {
        return equals(KEYS) || equals(ROOT) || equals(CLUSTER);
    }

    /** Whether this path is in a directory, at any depth. */
    boolean isBelow(V2Path directory) {
        int length = directory.equals(ROOT) ? 0 : directory.latin1.length();
        return latin1.length() > length + 1 && latin1.charAt(length) == '/' && latin1.startsWith(directory.latin1);
    }

    /** Whether a component below a directory begins with an underscore, which hides it from listings and watches. */
    boolean isHiddenIn(V2Path directory) {
        return latin1.indexOf("/_", directory.equals(ROOT) ? 0 : directory.latin1.length()) >= 0;
    }

    public ByteString toBytes() {
        return ByteString.copyFrom(latin1, ISO_8859_1);
    }

    /** Returns the key that clients see: the path without {@link #KEYS}, so it is empty for their root. */
    public ByteString toKey() {
        return equals(KEYS) || isBelow(KEYS) ? toBytes().substring(KEYS.latin1.length()) : toBytes();
    }
}
