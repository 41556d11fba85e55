package dev.pharos.cli.etcd.v2.client;

import java.util.ArrayList;
import java.util.List;

/**
 * A key or a directory of the v2 tree.
 *
 * @param key the full path; empty for the root
 * @param expiration the time at which it expires, as the server wrote it; empty if it has no TTL
 * @param ttlSeconds the remaining time, rounded up
 * @param children those that the response lists
 */
public record V2ResponseNode(
        String key,
        String value,
        boolean isDirectory,
        String expiration,
        long ttlSeconds,
        long createdIndex,
        long modifiedIndex,
        List<V2ResponseNode> children) {

    static V2ResponseNode of(V2JsonObject json) {
        List<V2ResponseNode> children = new ArrayList<>();
        for (V2JsonObject child : json.objects("nodes")) {
            children.add(of(child));
        }
        return new V2ResponseNode(
                json.string("key"),
                json.string("value"),
                json.isTrue("dir"),
                json.string("expiration"),
                json.number("ttl"),
                json.number("createdIndex"),
                json.number("modifiedIndex"),
                children);
    }

    public boolean hasTtl() {
        return !expiration.isEmpty();
    }
}
