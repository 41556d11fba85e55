package dev.pharos.server.api.v2;

import com.google.gson.JsonObject;
import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.kvstore.cluster.ClusterState;
import dev.pharos.kvstore.operations.MemberContext;
import dev.pharos.kvstore.operations.V2Operations;
import dev.pharos.kvstore.v2store.V2Event.Action;
import dev.pharos.kvstore.v2store.V2Listing.Scope;
import dev.pharos.kvstore.v2store.V2Statistics;
import dev.pharos.server.network.http.CompleteHttpResponse;
import dev.pharos.wire.internal.GoDuration;
import java.time.Duration;
import java.time.Instant;
import java.util.function.IntSupplier;

/** Handles {@code /v2/stats}. The numbers are those of this member. Thread-safe. */
record V2StatsHandler(V2Operations operations, V2PeerStatistics peers, IntSupplier watchCount)
        implements V2Api.Handler {

    @Override
    public void handle(V2Call call, byte[] body) {
        call.login().requireUser();
        switch (String.join("/", call.pathBelowRoute())) {
            case "self" -> call.respond(200, self(operations.member()).toString());
            case "leader" -> call.respond(200, leader(operations.member()).toString());
            case "store" ->
                call.respond(200, store(operations.store().statistics()).toString());
            default -> call.respond(CompleteHttpResponse.notFound());
        }
    }

    private JsonObject self(MemberContext member) {
        ClusterState cluster = member.applied().cluster().state();
        long leader = member.status().leader();
        Instant leaderSince = peers.leaderSince();
        JsonObject leaderInfo = new JsonObject();
        leaderInfo.addProperty("leader", leader == 0 ? "" : Long.toHexString(leader));
        leaderInfo.addProperty("uptime", GoDuration.format(Duration.between(leaderSince, Instant.now())));
        leaderInfo.addProperty("startTime", leaderSince.toString());
        JsonObject json = new JsonObject();
        json.addProperty(
                "name",
                cluster.member(member.memberId()).map(ClusterMember::name).orElse(""));
        json.addProperty("id", Long.toHexString(member.memberId()));
        json.addProperty("state", leader == member.memberId() ? "StateLeader" : "StateFollower");
        json.addProperty("startTime", peers.start().toString());
        json.add("leaderInfo", leaderInfo);
        peers.addTraffic(json);
        return json;
    }

    private JsonObject leader(MemberContext member) {
        if (!member.isLeader()) {
            throw new V2HttpException(403, "not current leader");
        }
        JsonObject followers = new JsonObject();
        for (ClusterMember other : member.applied().cluster().state().sorted()) {
            if (other.id() != member.memberId()) {
                followers.add(other.hexId(), peers.followerJson(other.id()));
            }
        }
        JsonObject json = new JsonObject();
        json.addProperty("leader", Long.toHexString(member.memberId()));
        json.add("followers", followers);
        return json;
    }

    private JsonObject store(V2Statistics statistics) {
        V2Statistics.Counts<Scope> reads = statistics.reads();
        JsonObject json = new JsonObject();
        json.addProperty("getsSuccess", reads.successes(Scope.CHILDREN) + reads.successes(Scope.DESCENDANTS));
        json.addProperty("getsFail", reads.failures(Scope.CHILDREN) + reads.failures(Scope.DESCENDANTS));
        for (Action action : Action.values()) {
            if (action != Action.EXPIRE) {
                String name = action == Action.SET ? "sets" : action.label();
                json.addProperty(name + "Success", statistics.writes().successes(action));
                json.addProperty(name + "Fail", statistics.writes().failures(action));
            }
        }
        json.addProperty("expireCount", statistics.writes().successes(Action.EXPIRE));
        json.addProperty("watchers", watchCount.getAsInt());
        return json;
    }
}
