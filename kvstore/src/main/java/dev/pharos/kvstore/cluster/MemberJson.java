package dev.pharos.kvstore.cluster;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import dev.pharos.kvstore.cluster.ClusterMember.Kind;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The JSON of a member, as etcd writes it to its members bucket, into membership changes, and to {@code /members}. */
public final class MemberJson {
    private MemberJson() {}

    public static String write(ClusterMember member) {
        return object(member).toString();
    }

    /** Returns the JSON object. Empty fields are left out, as readers expect. */
    public static JsonObject object(ClusterMember member) {
        JsonObject json = new JsonObject();
        json.addProperty("id", new BigInteger(Long.toUnsignedString(member.id())));
        json.add("peerURLs", array(member.peerUrls()));
        if (member.isLearner()) {
            json.addProperty("isLearner", true);
        }
        if (!member.name().isEmpty()) {
            json.addProperty("name", member.name());
        }
        if (!member.clientUrls().isEmpty()) {
            json.add("clientURLs", array(member.clientUrls()));
        }
        return json;
    }

    public static JsonArray array(List<String> texts) {
        JsonArray array = new JsonArray();
        texts.forEach(array::add);
        return array;
    }

    /**
     * Parses the JSON of {@link #write} or of etcd.
     *
     * @throws IllegalArgumentException if the JSON is malformed
     */
    public static ClusterMember read(String text) {
        try {
            JsonObject json = JsonParser.parseString(text).getAsJsonObject();
            return new ClusterMember(
                    json.get("id").getAsBigInteger().longValue(),
                    json.has("name") ? json.get("name").getAsString() : "",
                    texts(json.get("peerURLs")),
                    texts(json.get("clientURLs")),
                    json.has("isLearner") && json.get("isLearner").getAsBoolean() ? Kind.LEARNER : Kind.VOTER);
        } catch (JsonParseException
                | IllegalStateException
                | NullPointerException
                | UnsupportedOperationException malformed) {
            throw new IllegalArgumentException("malformed JSON of a member: " + text, malformed);
        }
    }

    /** Returns the strings of an array; none if it is missing or something else. */
    public static List<String> texts(@Nullable JsonElement array) {
        List<String> texts = new ArrayList<>();
        if (array != null && array.isJsonArray()) {
            array.getAsJsonArray().forEach(element -> texts.add(element.getAsString()));
        }
        return texts;
    }
}
