package dev.pharos.cli.pharos.cluster;

import com.google.gson.Gson;
import dev.pharos.cli.pharos.services.MemberPage;
import dev.pharos.client.ConnectionFlags;
import dev.pharos.client.model.Endpoint;
import dev.pharos.runtime.text.AlignedColumns;
import dev.pharos.wire.internal.LogPosition;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import javax.net.ssl.SSLException;

/** {@code pharos cluster recover} for a cluster on several machines: finds the running member with the most data. */
final class SurvivorComparison {
    private final AlignedColumns table = AlignedColumns.withHead("ENDPOINT", "MEMBER", "TERM", "LAST ENTRY", "STATE");

    /** By member ID, because two endpoints may lead to the same member. */
    private final Map<Long, LogPosition> survivors = new HashMap<>();

    SurvivorComparison(ConnectionFlags flags) {
        for (ConnectionFlags.Member member : flags.members()) {
            try {
                MemberPage page = MemberPage.fetch(
                        Endpoint.parse(member.url()),
                        LogPosition.PATH,
                        flags.tls(),
                        flags.duration("command-timeout").orElseThrow());
                LogPosition log = page.status() == 200 ? new Gson().fromJson(page.text(), LogPosition.class) : null;
                if (log == null) {
                    throw new IllegalStateException(member.url()
                            + " cannot be compared, because it is not a Pharos member: HTTP status " + page.status());
                }
                survivors.put(log.memberId(), log);
                table.row(member.url(), log.name(), Long.toString(log.term()), Long.toString(log.index()), "running");
            } catch (SSLException rejected) {
                throw new IllegalStateException(
                        member.url() + " is running, but TLS has failed; repair the certificates first: "
                                + rejected.getMessage(),
                        rejected);
            } catch (IOException silent) {
                table.row(member.url(), "", "", "", "no response: " + silent.getMessage());
            }
        }
    }

    String table() {
        return table.toString().stripTrailing();
    }

    /**
     * Returns the steps of the recovery.
     *
     * @throws IllegalStateException if a recovery is impossible or unnecessary
     */
    String plan() {
        LogPosition best = survivors.values().stream()
                .max(LogPosition.COMPLETENESS.thenComparing(LogPosition::name))
                .orElseThrow(() -> new IllegalStateException(
                        "no member responds; start the members that have their data, and wait 15 seconds."
                                + " If none has its data, restore a backup"));
        if (survivors.values().stream().anyMatch(log -> log.clusterId() != best.clusterId())) {
            throw new IllegalStateException("the members belong to different clusters; if one has already been"
                    + " recovered, stop and replace the others");
        }
        long voters =
                survivors.values().stream().filter(log -> !log.isLearner()).count();
        if (2 * voters > best.voters()) {
            throw new IllegalStateException(
                    "no recovery is needed, because a majority of the members is running; run: pharos doctor");
        }
        return """
        %d of %d voting members respond, and %s has the most complete Raft log. Nothing has been changed.
        If another member still has its data, start it, make sure that it is listed above, and compare again.
        Otherwise, stop all members. Then run this on the machine of %3$s, as the user of the member:
          pharos cluster recover --data-dir DATA-DIRECTORY""".formatted(voters, best.voters(), best.name());
    }
}
