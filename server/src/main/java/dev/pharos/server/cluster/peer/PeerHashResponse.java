package dev.pharos.server.cluster.peer;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;

/** Another member's hash of its data. Hashes are only comparable if the compact revisions are equal. */
public record PeerHashResponse(long hash, long compactRevision, long revision) {
    static PeerHashResponse read(JsonElement body) {
        JsonObject json = body.getAsJsonObject();
        JsonElement header = json.get("header");
        JsonElement revision = header == null ? null : header.getAsJsonObject().get("revision");
        return new PeerHashResponse(
                number(json, "hash"), number(json, "compact_revision"), revision == null ? 0 : revision.getAsLong());
    }

    private static long number(JsonObject json, String name) {
        return json.has(name) ? json.get(name).getAsLong() : 0;
    }
}
