package dev.pharos.kvstore.cluster;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;

/**
 * The downgrade of a cluster to the previous minor version (etcd: DowngradeInfo).
 *
 * @param target the target version, {@code X.Y.Z}; empty if no downgrade is active
 */
public record DowngradeTarget(String target) {
    public static final DowngradeTarget NONE = new DowngradeTarget("");

    /** Returns the requested downgrade, or {@link #NONE} if the version is malformed. */
    public static DowngradeTarget ofVersion(String target) {
        return EtcdVersions.isWellFormed(target) ? new DowngradeTarget(target) : NONE;
    }

    public boolean isActive() {
        return !target.isEmpty();
    }

    /** Returns the JSON that etcd's bucket {@code cluster} contains. */
    public String toJson() {
        JsonObject json = new JsonObject();
        json.addProperty("target-version", target);
        json.addProperty("enabled", isActive());
        return json.toString();
    }

    /**
     * Parses the JSON of {@link #toJson} or of etcd.
     *
     * @throws IllegalArgumentException if the JSON is malformed
     */
    public static DowngradeTarget fromJson(String text) {
        try {
            JsonObject json = JsonParser.parseString(text).getAsJsonObject();
            JsonElement enabled = json.get("enabled");
            return enabled != null && enabled.getAsBoolean()
                    ? ofVersion(json.get("target-version").getAsString())
                    : NONE;
        } catch (JsonParseException
                | IllegalStateException
                | NullPointerException
                | UnsupportedOperationException malformed) {
            throw new IllegalArgumentException("malformed JSON of a downgrade: " + text, malformed);
        }
    }
}
