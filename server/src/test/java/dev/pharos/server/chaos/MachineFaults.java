package dev.pharos.server.chaos;

import dev.pharos.testkit.await.Pause;
import dev.pharos.testkit.process.FakeClock;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/** Faults of a member's disk and clock, if the programs for injecting them are installed. */
final class MachineFaults {
    private static final int DEATH_MILLIS = 8_000;

    private final ProxiedCluster cluster;
    private final Consumer<String> story;

    MachineFaults(ProxiedCluster cluster, Consumer<String> story) {
        this.cluster = cluster;
        this.story = story;
    }

    /**
     * A disk fault. It restarts a member so that faults can be injected, and injects one at the end. The member must
     * then stop with an error.
     */
    Fault disk(SplittableRandom random, List<String> faults) {
        return new Fault() {
            private ProxiedMember chosen;

            @Override
            public void begin() {
                chosen = cluster.any(random);
                if (!chosen.isServing()) {
                    story.accept("no disk of " + chosen + " to break");
                    return;
                }
                story.accept("started on a disk that will break: " + chosen);
                chosen.kill9();
                chosen.launchOnce(DiskFaults.under(chosen.setting()));
                chosen.mayDie();
            }

            @Override
            public void end() {
                if (!chosen.isAlive() || !DiskFaults.canReach(chosen.process().setting())) {
                    return;
                }
                String fault = faults.get(random.nextInt(faults.size()));
                boolean broken = chosen.process().says(1) && DiskFaults.tryEnable(chosen.process(), fault);
                story.accept(broken ? fault + " under " + chosen : "the disk of " + chosen + " cannot be reached");
                if (broken && diesInTime(chosen) && !chosen.process().saysWhyItEnds()) {
                    throw new AssertionError(chosen + " died of its disk without a word: "
                            + chosen.process().describe());
                }
                if (chosen.isAlive()) {
                    story.accept("killed after that: " + chosen);
                    chosen.kill9();
                }
            }
        };
    }

    /** A member writes with every change. Without a majority there are no changes, so it may survive. */
    private static boolean diesInTime(ProxiedMember member) {
        for (int waited = 0; waited < DEATH_MILLIS && member.isAlive(); waited += 100) {
            Pause.millis(100);
        }
        return !member.isAlive();
    }

    /** The wall clock of a member jumps, and is corrected later. */
    Fault clock(SplittableRandom random) {
        return new Fault() {
            private ProxiedMember chosen;

            @Override
            public void begin() {
                chosen = cluster.any(random);
                jump(FakeClock.JUMPS.get(random.nextInt(FakeClock.JUMPS.size())));
            }

            @Override
            public void end() {
                jump(FakeClock.CORRECT);
            }

            private void jump(String offset) {
                chosen.setting().clock().set(offset);
                story.accept("the clock of " + chosen + " is off by " + offset);
            }
        };
    }
}
