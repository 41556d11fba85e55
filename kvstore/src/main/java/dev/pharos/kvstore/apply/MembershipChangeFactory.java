package dev.pharos.kvstore.apply;

import com.google.gson.JsonObject;
import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.kvstore.cluster.MemberJson;
import dev.pharos.raft.model.MembershipChange;
import dev.pharos.raft.model.MembershipChange.Step;
import dev.pharos.raft.model.MembershipChange.StepKind;
import dev.pharos.raft.model.MembershipChange.Transition;
import dev.pharos.raft.model.Payload;
import java.util.List;

/** Creates the membership changes that are proposed. Each one changes a single member. */
public final class MembershipChangeFactory {
    private MembershipChangeFactory() {}

    public static MembershipChange add(ClusterMember member, long requestId) {
        StepKind kind = member.isLearner() ? StepKind.ADD_LEARNER : StepKind.ADD_VOTER;
        return change(kind, member.id(), MemberJson.object(member), requestId);
    }

    public static MembershipChange remove(long member, long requestId) {
        return change(StepKind.REMOVE, member, new JsonObject(), requestId);
    }

    public static MembershipChange promote(ClusterMember learner, long requestId) {
        JsonObject context = MemberJson.object(learner);
        context.addProperty(MembershipChangeContext.PROMOTION, true);
        return change(StepKind.ADD_VOTER, learner.id(), context, requestId);
    }

    /** Changes the peer URLs of a member. */
    public static MembershipChange update(ClusterMember member, long requestId) {
        return change(StepKind.UPDATE, member.id(), MemberJson.object(member), requestId);
    }

    private static MembershipChange change(StepKind kind, long member, JsonObject context, long requestId) {
        context.addProperty(MembershipChangeContext.REQUEST_ID, Long.toUnsignedString(requestId));
        return new MembershipChange(Transition.AUTO, List.of(new Step(kind, member)), Payload.utf8(context.toString()));
    }
}
