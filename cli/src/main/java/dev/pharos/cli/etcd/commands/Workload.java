package dev.pharos.cli.etcd.commands;

import dev.pharos.cli.frame.Flag;
import dev.pharos.runtime.process.ExitCode;
import dev.pharos.runtime.process.ExitException;
import java.util.List;

/** The load that a check puts on a cluster, and the flags that choose it. */
final class Workload {
    /** The size of a load, with the numbers of etcd's tool. */
    enum Size {
        S(150, 50, 10_000),
        M(1_000, 200, 100_000),
        L(8_000, 500, 1_000_000),
        XL(15_000, 1_000, 3_000_000);

        private final int writesPerSecond;
        private final int clients;
        private final int pairs;

        Size(int writesPerSecond, int clients, int pairs) {
            this.writesPerSecond = writesPerSecond;
            this.clients = clients;
            this.pairs = pairs;
        }

        int writesPerSecond() {
            return writesPerSecond;
        }

        /** The number of requests in flight. */
        int clients() {
            return clients;
        }

        int pairs() {
            return pairs;
        }
    }

    private Workload() {}

    static List<Flag> flags(String prefix) {
        return List.of(
                Flag.bool("auto-compact", "Compact storage with last revision after test is finished."),
                Flag.bool("auto-defrag", "Defragment storage after test is finished."),
                Flag.string(
                        "load",
                        "s",
                        "The workload model. Accepted workloads: s(small), m(medium), l(large), xl(xLarge)"),
                Flag.string(
                        "prefix",
                        prefix,
                        "The prefix for writing the test keys. It must be empty, and is deleted at the end."));
    }

    /** @throws ExitException if there is no such load */
    static Size parse(String load) {
        return switch (load) {
            case "s", "small" -> Size.S;
            case "m", "medium" -> Size.M;
            case "l", "large" -> Size.L;
            case "xl", "xLarge" -> Size.XL;
            default -> throw new ExitException(ExitCode.BAD_FEATURE, "unknown load option " + load);
        };
    }
}
