package dev.pharos.server.cluster.bootstrap;

import dev.pharos.runtime.text.TerminalText;
import dev.pharos.server.config.ServerOptions;
import java.util.Optional;
import java.util.stream.Collectors;

/** Tells an operator how a member with unusable data returns to its cluster, which depends on how members join it. */
public final class RejoinAdvice {
    private RejoinAdvice() {}

    /** Returns a sentence. {@code formerId} is empty if the cluster does not know this member. */
    public static String of(ServerOptions options, Optional<Long> formerId) {
        String name = TerminalText.shellWord(options.member().name());
        String restart = "start this member with an empty data directory";
        if (options.bootstrap().autoJoin()) {
            return "To rejoin the cluster, " + restart;
        }
        if (options.bootstrap().file().isPresent()) {
            // Such a member joins only as a learner, so a voter from "etcdctl member add" would stay down.
            return "To rejoin the cluster, run `pharos cluster replace " + name + "`, then " + restart;
        }
        String urls = options.member().urls().advertisePeer().stream()
                .map(Object::toString)
                .collect(Collectors.joining(","));
        return "To rejoin the cluster, run "
                + formerId.map(id -> "`etcdctl member remove " + Long.toHexString(id) + "` and ")
                        .orElse("")
                + "`etcdctl member add " + name + " --peer-urls=" + TerminalText.shellWord(urls) + "`, then " + restart
                + " and the settings that the last command prints";
    }
}
