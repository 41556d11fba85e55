package dev.pharos.server.chaos;

import dev.pharos.testkit.await.Pause;
import dev.pharos.testkit.network.LinkCondition;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Faults of the processes of a cluster. */
final class ProcessFaults {
    private static final List<String> DEADLY_POINTS = List.of(
            "raftBeforeSave",
            "raftAfterSave",
            "walBeforeSync",
            "walAfterSync",
            "raftAfterWALRelease",
            "beforeApplyOneEntryNormal",
            "commitBeforePreCommitHook",
            "commitAfterPreCommitHook",
            "beforeCommit",
            "afterCommit",
            "beforeWritebackBuf",
            "afterWritebackBuf",
            "compactBeforeCommitScheduledCompact",
            "compactAfterCommitScheduledCompact",
            "compactBeforeCommitBatch",
            "compactAfterCommitBatch",
            "compactBeforeSetFinishedCompact",
            "compactAfterSetFinishedCompact",
            "defragBeforeCopy",
            "beforeSendWatchResponse");

    private static final List<String> SLOW_POINTS = List.of(
            "raftBeforeSave",
            "raftAfterSave",
            "walBeforeSync",
            "beforeApplyOneEntryNormal",
            "beforeCommit",
            "afterWritebackBuf",
            "beforeSendWatchResponse",
            "beforeLookupWhenLeaseTimeToLive");

    private static final List<String> POINTS_OF_SNAPSHOTS = List.of(
            "raftBeforeSaveSnap",
            "raftAfterSaveSnap",
            "raftBeforeApplySnap",
            "raftAfterApplySnap",
            "applyBeforeOpenSnapshot",
            "applyAfterOpenSnapshot");

    private static final int DEATH_MILLIS = 6_000;

    private final ProxiedCluster cluster;
    private final Consumer<String> story;

    ProcessFaults(ProxiedCluster cluster, Consumer<String> story) {
        this.cluster = cluster;
        this.story = story;
    }

    private record Plain(Runnable start, Runnable stop) implements Fault {
        @Override
        public void begin() {
            start.run();
        }

        @Override
        public void end() {
            stop.run();
        }
    }

    Fault kill(Supplier<ProxiedMember> who) {
        return new Plain(() -> logFault("killed", who.get()).kill9(), () -> {});
    }

    Fault killAll() {
        return new Plain(
                () -> cluster.members()
                        .forEach(member -> logFault("killed", member).kill9()),
                () -> {});
    }

    Fault terminate(Supplier<ProxiedMember> who) {
        return new Plain(() -> logFault("told to stop", who.get()).terminate(), () -> {});
    }

    Fault pause(Supplier<ProxiedMember> who) {
        return new Plain(
                () -> logFault("paused", who.get()).pause(),
                () -> cluster.members().forEach(ProxiedMember::goOn));
    }

    /** Lets a failpoint panic on some members, if they reach it. */
    Fault deadlyPoint(SplittableRandom random) {
        String point = any(DEADLY_POINTS, random);
        int skipped = point.startsWith("compact") || point.startsWith("defrag") ? 0 : random.nextInt(300);
        return point(
                cluster.members().size(),
                point,
                new ServerTermination(point, ServerTermination.Kind.FAILPOINT, skipped).term(),
                random);
    }

    Fault slowPoint(SplittableRandom random) {
        return point(1, any(SLOW_POINTS, random), "sleep(" + (10 + random.nextInt(300)) + ")", random);
    }

    /** Lets the disk of a member hang for some seconds, usually the leader's. The process must survive that. */
    Fault hang(String point, SplittableRandom random) {
        String term = "sleep(" + (2_000 + random.nextInt(8_000)) + ")";
        return new Fault() {
            private ProxiedMember chosen;

            @Override
            public void begin() {
                chosen = random.nextInt(3) > 0 ? cluster.leaderOrAny() : cluster.any(random);
                if (chosen.isServing()) {
                    var unused = logFault(point + "=" + term + " on", chosen)
                            .process()
                            .switchFailpoint(point, term);
                }
            }

            @Override
            public void end() {
                if (chosen.isServing()) {
                    survive(chosen, point);
                }
            }
        };
    }

    private Fault point(int max, String point, String term, SplittableRandom random) {
        return new Fault() {
            private final List<ProxiedMember> chosen = new ArrayList<>();

            @Override
            public void begin() {
                while (chosen.size() < Math.min(max, 1 + random.nextInt(2))) {
                    chosen.add(cluster.any(random));
                }
                chosen.stream().filter(ProxiedMember::isServing).forEach(member -> {
                    logFault(point + "=" + term + " on", member).mayDie();
                    var unused = member.process().switchFailpoint(point, term);
                });
            }

            @Override
            public void end() {
                chosen.stream().filter(ProxiedMember::isServing).forEach(member -> survive(member, point));
            }
        };
    }

    private static void survive(ProxiedMember member, String point) {
        if (!member.process().switchFailpoint(point, "off")) {
            int unused = member.process().awaitEnd();
        }
    }

    /** Disconnects a follower until it needs a snapshot, and lets it panic while it receives that. */
    Fault deathBySnapshot(NetworkFaults network, SplittableRandom random) {
        String point = any(POINTS_OF_SNAPSHOTS, random);
        return new Fault() {
            private ProxiedMember chosen;

            @Override
            public void begin() {
                chosen = logFault("cut off, to die at " + point, cluster.follower());
                network.around(chosen, LinkCondition.CUT);
                chosen.mayDie();
                if (chosen.isServing()) {
                    var unused = chosen.process().switchFailpoint(point, "panic");
                }
            }

            @Override
            public void end() {
                network.around(chosen, LinkCondition.FAIR);
                for (int waited = 0; waited < DEATH_MILLIS && chosen.isServing(); waited += 100) {
                    Pause.millis(100);
                }
                if (chosen.isServing()) {
                    survive(chosen, point);
                } else {
                    story.accept("died at " + point);
                }
            }
        };
    }

    private ProxiedMember logFault(String what, ProxiedMember member) {
        story.accept(what + " " + member);
        return member;
    }

    private static String any(List<String> points, SplittableRandom random) {
        return points.get(random.nextInt(points.size()));
    }
}
