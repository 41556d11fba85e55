package dev.pharos.kvstore.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.math.BigInteger;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The cluster membership as JSON of etcd's v2 store. etcd up to 3.6 expects it in addition to the database of a
 * snapshot: versions up to 3.5 read the members from it, and 3.6 still requires it. Watchers and statistics of the v2
 * store are left out, because the receivers keep their own.
 */
public final class V2MembershipJson {
    private static final String MEMBERS = "/0/members";
    private static final String REMOVED = "/0/removed_members";
    private static final String NEVER_EXPIRES = "0001-01-01T00:00:00Z";
    private static final long INDEX = 1;
    private static final int VERSION = 2;

    private V2MembershipJson() {}

    /** Returns a v2 store that contains only the membership. */
    public static String json(ClusterState cluster) {
        JsonObject top = new JsonObject();
        top.add("0", clusterDirectory(cluster));
        top.add("1", directory("/1", new JsonObject()));
        JsonObject store = new JsonObject();
        store.add("Root", directory("/", top));
        store.addProperty("CurrentIndex", INDEX);
        store.addProperty("CurrentVersion", VERSION);
        return store.toString();
    }

    /** Reads the members, and the removed ones, from a v2 store. */
    public static ClusterState read(byte[] store) {
        JsonObject root = JsonParser.parseString(new String(store, UTF_8))
                .getAsJsonObject()
                .getAsJsonObject("Root");
        Map<String, JsonElement> cluster = children(children(root).get("0"));
        Map<Long, ClusterMember> members = new HashMap<>();
        children(cluster.get("members")).forEach((hexId, node) -> {
            long id = Long.parseUnsignedLong(hexId, 16);
            JsonObject member = new JsonObject();
            member.addProperty("id", new BigInteger(hexId, 16));
            for (JsonElement part : children(node).values()) {
                JsonParser.parseString(part.getAsJsonObject().get("Value").getAsString())
                        .getAsJsonObject()
                        .asMap()
                        .forEach(member::add);
            }
            members.put(id, MemberJson.read(member.toString()));
        });
        Set<Long> removed = children(cluster.get("removed_members")).keySet().stream()
                .map(hexId -> Long.parseUnsignedLong(hexId, 16))
                .collect(Collectors.toSet());
        return new ClusterState(members, removed, "");
    }

    private static Map<String, JsonElement> children(@Nullable JsonElement node) {
        return node instanceof JsonObject found && found.get("Children") instanceof JsonObject children
                ? children.asMap()
                : Map.of();
    }

    /** Returns the node {@code /0} of a v2 store. */
    public static JsonObject clusterDirectory(ClusterState cluster) {
        JsonObject clusterNode = new JsonObject();
        clusterNode.add("members", members(cluster));
        if (!cluster.removed().isEmpty()) {
            clusterNode.add("removed_members", removed(cluster));
        }
        if (!cluster.version().isEmpty()) {
            clusterNode.add("version", leaf("/0/version", cluster.version()));
        }
        return directory("/0", clusterNode);
    }

    private static JsonObject members(ClusterState cluster) {
        JsonObject members = new JsonObject();
        for (ClusterMember member : cluster.sorted()) {
            String path = MEMBERS + "/" + member.hexId();
            JsonObject attributes = new JsonObject();
            if (member.hasStarted()) {
                attributes.add("attributes", leaf(path + "/attributes", attributes(member)));
            }
            attributes.add("raftAttributes", leaf(path + "/raftAttributes", raftAttributes(member)));
            members.add(member.hexId(), directory(path, attributes));
        }
        return directory(MEMBERS, members);
    }

    private static JsonObject removed(ClusterState cluster) {
        JsonObject removed = new JsonObject();
        cluster.removed().stream()
                .sorted(Long::compareUnsigned)
                .map(Long::toHexString)
                .forEach(id -> removed.add(id, leaf(REMOVED + "/" + id, "")));
        return directory(REMOVED, removed);
    }

    private static String attributes(ClusterMember member) {
        JsonObject json = new JsonObject();
        json.addProperty("name", member.name());
        json.add("clientURLs", MemberJson.array(member.clientUrls()));
        return json.toString();
    }

    private static String raftAttributes(ClusterMember member) {
        JsonObject json = new JsonObject();
        json.add("peerURLs", MemberJson.array(member.peerUrls()));
        if (member.isLearner()) {
            json.addProperty("isLearner", true);
        }
        return json.toString();
    }

    private static JsonObject leaf(String path, String value) {
        JsonObject node = node(path, value);
        node.add("Children", JsonNull.INSTANCE);
        return node;
    }

    private static JsonObject directory(String path, JsonObject children) {
        JsonObject node = node(path, "");
        node.add("Children", children);
        return node;
    }

    private static JsonObject node(String path, String value) {
        JsonObject node = new JsonObject();
        node.addProperty("Path", path);
        node.addProperty("CreatedIndex", INDEX);
        node.addProperty("ModifiedIndex", INDEX);
        node.addProperty("ExpireTime", NEVER_EXPIRES);
        node.addProperty("Value", value);
        return node;
    }
}
