package dev.pharos.kvstore.apply;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.kvstore.cluster.MemberJson;
import dev.pharos.raft.model.MembershipChange;
import java.util.Optional;

/**
 * The context of a membership change in etcd's log: the member as JSON, and whether a learner is promoted. Changes that
 * this product proposes also contain the request id.
 *
 * @param member empty if the context has only an id, as for removals
 */
record MembershipChangeContext(Optional<ClusterMember> member, boolean isPromotion, Optional<Long> requestId) {
    private static final MembershipChangeContext EMPTY =
            new MembershipChangeContext(Optional.empty(), false, Optional.empty());
    static final String REQUEST_ID = "requestId";
    static final String PROMOTION = "isPromote";

    static MembershipChangeContext of(MembershipChange change) {
        if (change.context().isEmpty()) {
            return EMPTY;
        }
        String text = new String(change.context().array(), UTF_8);
        JsonObject json = JsonParser.parseString(text).getAsJsonObject();
        return new MembershipChangeContext(
                json.has("id") ? Optional.of(MemberJson.read(text)) : Optional.empty(),
                json.has(PROMOTION) && json.get(PROMOTION).getAsBoolean(),
                json.has(REQUEST_ID)
                        ? Optional.of(
                                Long.parseUnsignedLong(json.get(REQUEST_ID).getAsString()))
                        : Optional.empty());
    }
}
