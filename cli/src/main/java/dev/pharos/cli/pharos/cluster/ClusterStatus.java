package dev.pharos.cli.pharos.cluster;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.kvstore.datadir.DataDir;
import dev.pharos.runtime.text.AlignedColumns;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.etcdserverpb.Member;
import dev.pharos.wire.proto.etcdserverpb.StatusResponse;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The status of all members of a cluster, as a table or as JSON. */
final class ClusterStatus {
    private static final List<String> FIELDS =
            List.of("name", "id", "pid", "role", "clients", "peers", "term", "index", "dbSize", "health");

    private final JsonArray rows = new JsonArray();

    private ClusterStatus() {}

    static ClusterStatus of(List<LocalMember> members, ClusterCalls calls) throws InterruptedException {
        Map<LocalMember, CompletableFuture<StatusResponse>> responses = new LinkedHashMap<>();
        members.stream()
                .filter(member -> member.isActive() && !waitsForLeases(member))
                .forEach(member -> responses.put(member, calls.status(member)));
        List<Member> listed = new ArrayList<>();
        for (LocalMember member : responses.keySet()) {
            if (listed.isEmpty()) {
                listed.addAll(calls.knownMembers(member.clientUrl()));
            }
        }
        ClusterStatus status = new ClusterStatus();
        for (LocalMember member : members) {
            JsonObject row = status.addRow(member.name(), member.peerUrl(), member.isRunning() ? "frozen" : "stopped");
            row.addProperty("clients", member.clientUrl());
            member.process().ifPresent(process -> row.addProperty("pid", process.pid()));
            ClusterCalls.find(listed, member.name(), Optional.of(member)).ifPresent(known -> {
                row.addProperty("id", Long.toHexString(known.getID()));
                listed.remove(known);
            });
            CompletableFuture<StatusResponse> response = responses.get(member);
            if (response != null) {
                describe(response, row);
            } else if (member.isActive()) {
                row.addProperty("health", "waiting for the leases of the old cluster to expire");
            }
        }
        for (Member other : listed) {
            status.addRow(other.getName(), String.join(",", other.getPeerURLsList()), "elsewhere")
                    .addProperty("id", Long.toHexString(other.getID()));
        }
        return status;
    }

    private static boolean waitsForLeases(LocalMember member) {
        return Files.exists(DataDir.at(member.data(), Optional.empty()).leaseWait());
    }

    private JsonObject addRow(String name, String peers, String health) {
        JsonObject row = new JsonObject();
        row.addProperty("name", name);
        row.addProperty("peers", peers);
        row.addProperty("health", health);
        rows.add(row);
        return row;
    }

    private static void describe(CompletableFuture<StatusResponse> response, JsonObject row)
            throws InterruptedException {
        try {
            StatusResponse status = Futures.getResponse(response);
            row.addProperty("id", Long.toHexString(status.getHeader().getMemberId()));
            row.addProperty("role", role(status));
            row.addProperty("term", status.getRaftTerm());
            row.addProperty("index", status.getRaftIndex());
            row.addProperty("dbSize", status.getDbSize());
            row.addProperty("health", status.getErrorsCount() == 0 ? "ok" : String.join("; ", status.getErrorsList()));
        } catch (CallFailedException failure) {
            // With users, the status needs a login, which neither a learner nor a member without a leader offers.
            if (failure.is(EtcdError.NOT_SUPPORTED_FOR_LEARNER)) {
                row.addProperty("role", "learner");
                row.addProperty("health", "ok");
            } else {
                row.addProperty("health", failure.isTimeout() ? "no response" : failure.description());
            }
        }
    }

    private static String role(StatusResponse status) {
        if (status.getIsLearner()) {
            return "learner";
        }
        if (status.getLeader() == 0) {
            return "none";
        }
        return status.getLeader() == status.getHeader().getMemberId() ? "leader" : "follower";
    }

    boolean hasLeader() {
        return rows.asList().stream()
                .map(row -> row.getAsJsonObject().get("role"))
                .anyMatch(role -> role != null && role.getAsString().matches("leader|follower"));
    }

    String json() {
        return rows.toString();
    }

    String table() {
        AlignedColumns table = AlignedColumns.withHead(
                "NAME", "ID", "PID", "ROLE", "CLIENTS", "PEERS", "TERM", "INDEX", "DB SIZE", "HEALTH");
        for (JsonElement element : rows) {
            JsonObject row = element.getAsJsonObject();
            table.row(FIELDS.stream()
                    .map(field -> row.has(field) ? row.get(field).getAsString().replaceFirst("^https?://", "") : "")
                    .toArray(String[]::new));
        }
        return table.toString().stripTrailing();
    }
}
