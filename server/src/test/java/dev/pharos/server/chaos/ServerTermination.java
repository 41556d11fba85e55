package dev.pharos.server.chaos;

import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** How a test ends a server: with a signal, the panic of a failpoint, or a disk fault. */
record ServerTermination(String name, Kind kind, int skippedHits) {
    enum Kind {
        KILL,
        SIGNAL,
        FAILPOINT,
        DISK
    }

    /** Chooses how the servers on one data directory end. */
    interface Kinds {
        ServerTermination ofWork(SplittableRandom random);

        Optional<ServerTermination> ofStart(SplittableRandom random);
    }

    /**
     * Returns all endings except disk faults. Failpoints are used in turn. The directory of the next seed continues
     * where this one stops, so that a campaign with several directories reaches all failpoints.
     */
    static Kinds sudden(long seed) {
        return new Sudden(seed);
    }

    /** Only disk faults. */
    static final Kinds OF_DISK = new Kinds() {
        @Override
        public ServerTermination ofWork(SplittableRandom random) {
            return new ServerTermination(any(DiskFaults.RANDOM, random), Kind.DISK, 0);
        }

        @Override
        public Optional<ServerTermination> ofStart(SplittableRandom random) {
            return Optional.empty();
        }
    };

    private static final List<String> POINTS_OF_WORK = List.of(
            "raftBeforeSave",
            "walBeforeSync",
            "walAfterSync",
            "raftAfterSave",
            "beforeApplyOneEntryNormal",
            "commitBeforePreCommitHook",
            "commitAfterPreCommitHook",
            "beforeCommit",
            "beforeWritebackBuf",
            "afterWritebackBuf",
            "afterCommit",
            "beforeSendWatchResponse");

    private static final List<String> POINTS_OF_LARGER_WORK = List.of(
            "raftAfterWALRelease",
            "beforeApplyOneConfChange",
            "compactBeforeCommitScheduledCompact",
            "compactAfterCommitScheduledCompact",
            "defragBeforeCopy",
            "compactBeforeCommitBatch",
            "compactAfterCommitBatch",
            "compactBeforeSetFinishedCompact",
            "compactAfterSetFinishedCompact");

    private static final List<String> POINTS_OF_START = List.of(
            "beforePublishing",
            "raftBeforeSave",
            "walBeforeSync",
            "walAfterSync",
            "beforeApplyOneEntryNormal",
            "beforeApplyOneConfChange",
            "commitBeforePreCommitHook",
            "beforeCommit",
            "afterCommit");

    private static final class Sudden implements Kinds {
        /** The approximate number of failpoints of each kind that ten cycles use. */
        private static final int DRAWS_OF_A_FOLDER = 3;

        private final Iterator<String> work;
        private final Iterator<String> largerWork;
        private final Iterator<String> start;

        Sudden(long seed) {
            this.work = roundRobin(POINTS_OF_WORK, seed);
            this.largerWork = roundRobin(POINTS_OF_LARGER_WORK, seed);
            this.start = roundRobin(POINTS_OF_START, seed);
        }

        private static Iterator<String> roundRobin(List<String> points, long seed) {
            int first = Math.floorMod(seed * DRAWS_OF_A_FOLDER, points.size());
            return Stream.iterate(first, i -> (i + 1) % points.size())
                    .map(points::get)
                    .iterator();
        }

        @Override
        public ServerTermination ofWork(SplittableRandom random) {
            int dice = random.nextInt(100);
            if (dice < 30) {
                return new ServerTermination("kill -9", Kind.KILL, 0);
            }
            if (dice < 35) {
                return new ServerTermination("SIGTERM", Kind.SIGNAL, 0);
            }
            if (dice < 45) {
                // A server that responds before it has written loses acknowledged data here.
                return new ServerTermination("raftBeforeSave", Kind.FAILPOINT, random.nextInt(60));
            }
            return dice < 70
                    ? new ServerTermination(work.next(), Kind.FAILPOINT, random.nextInt(60))
                    : endOfLargerWork(largerWork.next(), random);
        }

        /** These failpoints are rarely reached, except for those of compaction batches. */
        private static ServerTermination endOfLargerWork(String point, SplittableRandom random) {
            return new ServerTermination(point, Kind.FAILPOINT, point.endsWith("Batch") ? random.nextInt(3) : 0);
        }

        /** For a kill, {@code skippedHits} is the number of log lines to wait for. */
        @Override
        public Optional<ServerTermination> ofStart(SplittableRandom random) {
            if (random.nextInt(3) > 0) {
                return Optional.empty();
            }
            if (random.nextInt(3) == 0) {
                return Optional.of(new ServerTermination("kill -9 while starting", Kind.KILL, 1 + random.nextInt(12)));
            }
            String point = start.next();
            // A start applies the entries that the store has not persisted, writes little and publishes once.
            int max = point.equals("beforeApplyOneEntryNormal") ? 200 : point.equals("beforePublishing") ? 1 : 3;
            int skipped = random.nextInt(max);
            return Optional.of(new ServerTermination(point, Kind.FAILPOINT, skipped));
        }
    }

    private static String any(List<String> points, SplittableRandom random) {
        return points.get(random.nextInt(points.size()));
    }

    String term() {
        return skippedHits == 0 ? "panic" : skippedHits + "*off->panic";
    }
}
