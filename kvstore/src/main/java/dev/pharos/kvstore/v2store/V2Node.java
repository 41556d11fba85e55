package dev.pharos.kvstore.v2store;

import com.google.protobuf.ByteString;

/**
 * A key or a directory of the v2 tree.
 *
 * @param value empty for a directory
 * @param expiration in nanoseconds since 1970, or {@link #PERMANENT}
 */
public record V2Node(
        V2Path path, boolean isDirectory, ByteString value, long createdIndex, long modifiedIndex, long expiration) {

    static final long PERMANENT = 0;

    static V2Node directory(V2Path path, long index) {
        return new V2Node(path, true, ByteString.EMPTY, index, index, PERMANENT);
    }

    V2Node with(ByteString newValue, long newIndex, long newExpiration) {
        return new V2Node(path, isDirectory, newValue, createdIndex, newIndex, newExpiration);
    }

    boolean expires() {
        return expiration != PERMANENT;
    }

    /** About how much memory the node takes. */
    int sizeBytes() {
        return 128 + path.latin1().length() + value.size();
    }
}
