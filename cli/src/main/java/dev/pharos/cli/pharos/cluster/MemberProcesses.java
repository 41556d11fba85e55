package dev.pharos.cli.pharos.cluster;

import dev.pharos.wire.internal.GoDuration;
import dev.pharos.wire.internal.platform.DetachedProcess;
import dev.pharos.wire.internal.platform.DetachedProcess.State;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Starts and stops the processes of members, and reports progress. Methods are idempotent. Not thread-safe. */
record MemberProcesses(
        ClusterDirectory directory,
        ClusterCalls calls,
        Map<String, String> environment,
        Duration timeout,
        Consumer<String> out) {
    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(60);

    /** Returns the same processes, for members that wait on purpose before they serve. */
    MemberProcesses waitingLonger(Duration more) {
        return new MemberProcesses(directory, calls, environment, timeout.plus(more), out);
    }

    /** Starts the stopped members, together because they may need each other, and waits until they serve. */
    void start(List<LocalMember> members, String... ownFlags) throws IOException, InterruptedException {
        List<String> flags = directory.flags();
        flags.addAll(List.of(ownFlags));
        List<LocalMember> started = new ArrayList<>();
        for (LocalMember member : members) {
            ClusterCalls.await(EXIT_TIMEOUT, () -> member.state() != State.DYING);
            Optional<DetachedProcess> process = member.process();
            if (process.isEmpty()) {
                member.launch(environment, flags);
                started.add(member);
            } else if (process.get().state() == State.FROZEN) {
                throw new IllegalStateException(
                        member.name() + " is frozen; run: pharos cluster resume " + member.name());
            } else {
                out.accept(member.name() + " is already running: process "
                        + process.get().pid());
            }
        }
        if (!started.isEmpty()) {
            out.accept("starting " + started.stream().map(LocalMember::name).collect(Collectors.joining(", ")));
        }
        for (LocalMember member : members) {
            if (!ClusterCalls.await(timeout, () -> allRun(members) && calls.serves(member))) {
                throw new IllegalStateException(member.name() + " is not serving after " + GoDuration.format(timeout)
                        + "; a majority of the members must be running. See its log: " + member.log());
            }
            out.accept(member.name() + " is serving: process "
                    + member.process().map(DetachedProcess::pid).orElse(0L) + ", clients " + member.clientUrl());
        }
    }

    private static boolean allRun(List<LocalMember> members) throws IOException {
        for (LocalMember member : members) {
            if (!member.isRunning()) {
                String tail = member.logTail().stripTrailing();
                throw new IllegalStateException(member.name() + " exited; its log " + member.log() + " ends with:\n"
                        + tail + "\nIf this member has lost its data, run pharos cluster replace " + member.name()
                        + ". If a majority of the members have, run pharos cluster recover");
            }
        }
        return true;
    }

    void stop(List<LocalMember> members) throws IOException, InterruptedException {
        for (DetachedProcess process : processesOf(members)) {
            process.stop();
        }
        awaitEnd(members, " is stopped");
    }

    void kill(List<LocalMember> members) throws IOException, InterruptedException {
        for (DetachedProcess process : processesOf(members)) {
            process.kill();
        }
        awaitEnd(members, " was killed; its data is kept");
    }

    private static List<DetachedProcess> processesOf(List<LocalMember> members) {
        return members.stream().flatMap(member -> member.process().stream()).toList();
    }

    private void awaitEnd(List<LocalMember> members, String result) throws IOException, InterruptedException {
        for (LocalMember member : members) {
            if (!ClusterCalls.await(EXIT_TIMEOUT, () -> !member.isRunning())) {
                throw new IllegalStateException(
                        member.name() + " did not stop in time; run 'pharos cluster kill " + member.name() + "'");
            }
            out.accept(member.name() + result);
        }
    }

    /** Freezes or resumes members. */
    void changeTo(List<LocalMember> members, State wanted, String result) throws IOException, InterruptedException {
        for (LocalMember member : members) {
            Optional<DetachedProcess> process = member.process();
            if (process.isEmpty() || !process.get().changeTo(wanted)) {
                throw new IllegalStateException(member.name() + " is not running; use pharos cluster start");
            }
            out.accept(member.name() + " " + result);
        }
    }

    /** Restarts the members one at a time, so that the cluster stays available. */
    void restart(List<LocalMember> members) throws IOException, InterruptedException {
        if (directory.members().stream().noneMatch(LocalMember::isRunning)) {
            start(members);
            return;
        }
        for (LocalMember member : members) {
            stop(List.of(member));
            start(List.of(member));
        }
    }
}
