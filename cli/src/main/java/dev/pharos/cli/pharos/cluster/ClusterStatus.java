package dev.pharos.cli.pharos.cluster;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import dev.pharos.cli.frame.CommonFlags;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.kvstore.datadir.DataDir;
import dev.pharos.runtime.text.AlignedColumns;
import dev.pharos.runtime.text.ByteText;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.etcdserverpb.Member;
import dev.pharos.wire.proto.etcdserverpb.StatusResponse;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The status of all members of a cluster, as a table or as JSON. */
final class ClusterStatus {
    static final Duration ELECTION_TIME = Duration.ofSeconds(10);

    private static final List<String> FIELDS =
            List.of("name", "id", "pid", "role", "clients", "peers", "term", "index", "dbSize", "health");

    private final JsonArray rows = new JsonArray();

    /** The IDs of the voters that have responded, and have a leader. */
    private final Set<Long> serving = new HashSet<>();

    private long leader;
    private boolean isElecting;

    private ClusterStatus() {}

    static ClusterStatus of(List<LocalMember> members, ClusterCalls calls) throws InterruptedException {
        Map<LocalMember, CompletableFuture<StatusResponse>> responses = new LinkedHashMap<>();
        members.stream()
                .filter(member -> member.isActive() && !waitsForLeases(member))
                .forEach(member -> responses.put(member, calls.status(member.clientUrl())));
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
            ClusterCalls.find(listed, member.name(), Optional.of(member.peerUrl()))
                    .ifPresent(known -> {
                        row.addProperty("id", Long.toHexString(known.getID()));
                        listed.remove(known);
                    });
            CompletableFuture<StatusResponse> response = responses.get(member);
            if (response != null) {
                status.describe(response, row);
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

    /** Asks members on other machines, and lets an election that is in progress finish. */
    static ClusterStatus ofRemote(List<Member> members, ClusterCalls calls) throws InterruptedException {
        long deadline = System.nanoTime() + ELECTION_TIME.toNanos();
        ClusterStatus status = ask(members, calls);
        while (status.isElecting && System.nanoTime() - deadline < 0) {
            TimeUnit.MILLISECONDS.sleep(ClusterCalls.POLL_MILLIS);
            status = ask(members, calls);
        }
        return status;
    }

    /** A member without a client URL has not started. */
    private static ClusterStatus ask(List<Member> members, ClusterCalls calls) throws InterruptedException {
        Map<Member, CompletableFuture<StatusResponse>> responses = new HashMap<>();
        members.stream()
                .filter(member -> member.getClientURLsCount() > 0 && !member.getIsLearner())
                .forEach(member -> responses.put(member, calls.status(member.getClientURLs(0))));
        ClusterStatus status = new ClusterStatus();
        for (Member member : members) {
            JsonObject row = status.addRow(
                    member.getName(),
                    String.join(",", member.getPeerURLsList()),
                    member.getClientURLsCount() > 0 ? "does not vote yet" : "not started");
            row.addProperty("id", Long.toHexString(member.getID()));
            row.addProperty("clients", String.join(",", member.getClientURLsList()));
            CompletableFuture<StatusResponse> response = responses.get(member);
            if (response != null) {
                status.describe(response, row);
            } else if (member.getIsLearner()) {
                row.addProperty("role", "learner");
            }
        }
        return status;
    }

    boolean isLeader(Member member) {
        return member.getID() == leader && member.getClientURLsCount() > 0;
    }

    boolean isServing(Member member) {
        return serving.contains(member.getID());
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

    private void describe(CompletableFuture<StatusResponse> response, JsonObject row) throws InterruptedException {
        try {
            StatusResponse status = Futures.getResponse(response);
            row.addProperty("id", Long.toHexString(status.getHeader().getMemberId()));
            if (status.getLeader() != 0 && !status.getIsLearner()) {
                serving.add(status.getHeader().getMemberId());
                leader = status.getLeader();
            }
            isElecting |= status.getLeader() == 0;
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
        return !serving.isEmpty();
    }

    void print(RunningCommand command) {
        command.out()
                .line(ByteText.ofUnicode(CommonFlags.isJsonOutput(command.arguments()) ? rows.toString() : table()));
    }

    private String table() {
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
