package dev.pharos.cli.pharos.cluster;

import dev.pharos.wire.internal.GoDuration;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Starts and ends the processes of members, and says what it does. Each method can be repeated. Not thread-safe. */
record MemberProcesses(
        ClusterDirectory folder,
        ClusterCalls calls,
        Map<String, String> environment,
        Duration timeout,
        Consumer<String> out) {
    private static final Duration END_TIMEOUT = Duration.ofSeconds(60);

    /** Returns the same processes, for members that wait on purpose before they serve. */
    MemberProcesses waitingLonger(Duration more) {
        return new MemberProcesses(folder, calls, environment, timeout.plus(more), out);
    }

    /** Starts those that don't run, all at once because they may need each other, and waits until they serve. */
    void start(List<LocalMember> members, String... ownFlags) throws IOException, InterruptedException {
        List<String> flags = folder.flags();
        flags.addAll(List.of(ownFlags));
        List<LocalMember> started = new ArrayList<>();
        for (LocalMember member : members) {
            ClusterCalls.await(
                    END_TIMEOUT,
                    () -> member.process().filter(LocalMember.Running::isDying).isEmpty());
            Optional<LocalMember.Running> process = member.process();
            if (process.isEmpty()) {
                member.launch(environment, flags);
                started.add(member);
            } else if (process.get().isFrozen()) {
                throw new IllegalStateException(member.name() + " is frozen; use resume");
            } else {
                out.accept(member.name() + " runs already: process "
                        + process.get().pid());
            }
        }
        if (!started.isEmpty()) {
            out.accept("starting " + started.stream().map(LocalMember::name).collect(Collectors.joining(", ")));
        }
        for (LocalMember member : members) {
            if (!ClusterCalls.await(timeout, () -> allRun(members) && calls.serves(member))) {
                throw new IllegalStateException(member.name() + " does not serve after " + GoDuration.format(timeout)
                        + "; it needs a majority of the members. Its log is " + member.log());
            }
            out.accept(member.name() + " serves: process "
                    + member.process().map(LocalMember.Running::pid).orElse(0L) + ", clients " + member.clientUrl());
        }
    }

    private static boolean allRun(List<LocalMember> members) throws IOException {
        for (LocalMember member : members) {
            if (!member.isRunning()) {
                throw new IllegalStateException(
                        member.name() + " ended; its log is " + member.log() + ", and ends with:\n" + member.logTail());
            }
        }
        return true;
    }

    void stop(List<LocalMember> members) throws IOException, InterruptedException {
        // A frozen process handles the signal only when it continues.
        end(members, " is stopped", "TERM", "CONT");
    }

    void kill(List<LocalMember> members) throws IOException, InterruptedException {
        end(members, " is dead", "KILL");
    }

    private void end(List<LocalMember> members, String result, String... signals)
            throws IOException, InterruptedException {
        for (LocalMember member : members) {
            for (String signal : signals) {
                member.signal(signal);
            }
        }
        for (LocalMember member : members) {
            if (!ClusterCalls.await(END_TIMEOUT, () -> !member.isRunning())) {
                throw new IllegalStateException(
                        member.name() + " does not end; 'pharos cluster kill " + member.name() + "' ends it");
            }
            out.accept(member.name() + result);
        }
    }

    void signal(List<LocalMember> members, String signal, String result) throws IOException, InterruptedException {
        for (LocalMember member : members) {
            if (!member.signal(signal)) {
                throw new IllegalStateException(member.name() + " does not run; use start");
            }
            out.accept(member.name() + " " + result);
        }
    }

    /** Restarts them one after the other, so that the cluster goes on. */
    void restart(List<LocalMember> members) throws IOException, InterruptedException {
        if (folder.members().stream().noneMatch(LocalMember::isRunning)) {
            start(members);
            return;
        }
        for (LocalMember member : members) {
            stop(List.of(member));
            start(List.of(member));
        }
    }
}
