package dev.pharos.server.config.resources;

import com.sun.management.UnixOperatingSystemMXBean;
import dev.pharos.server.config.ServerStartException;
import java.lang.management.ManagementFactory;

/**
 * Divides the open file limit of the process. Connections count as files too. Each kind has its own share, so that
 * clients cannot exhaust the other shares.
 *
 * @param limit the limit of open files of the process
 * @param processors the number of event loops, which need some files each
 */
record FileBudget(long limit, int processors) {
    /** The server's jars and libraries, the WAL, connections to other members, and a reserve. */
    private static final int BASE_FILES = 160;

    private static final int FILES_PER_EVENT_LOOP = 4;
    private static final int MIN_CLIENTS = 32;
    private static final int MONITORING_CONNECTIONS = 16;
    private static final int MIN_SHARE = 64;
    private static final int MAX_SHARE = 4096;

    /**
     * Divides the limit of this process.
     *
     * @throws ServerStartException if the limit is too low for a member with clients
     */
    static FileBudget ofThisProcess() {
        long limit = ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                ? unix.getMaxFileDescriptorCount()
                : Long.MAX_VALUE;
        FileBudget budget = new FileBudget(limit, Runtime.getRuntime().availableProcessors());
        budget.requireEnough();
        return budget;
    }

    /** Files of one store. There are two stores while a received snapshot replaces the current one. */
    int store() {
        return (int) Math.max(MIN_SHARE, Math.min(MAX_SHARE, limit / 16));
    }

    /** Connections from peers get the same share; each peer opens about ten. */
    int peers() {
        return store();
    }

    /** Connections to the listeners that only serve metrics. */
    int monitoring() {
        return MONITORING_CONNECTIONS;
    }

    /** Connections from clients: everything that is left. */
    int clients() {
        return (int) Math.min(Integer.MAX_VALUE, limit - reserved());
    }

    private long reserved() {
        return BASE_FILES + (long) FILES_PER_EVENT_LOOP * processors + 2L * store() + peers() + monitoring();
    }

    void requireEnough() {
        if (limit < reserved() + MIN_CLIENTS) {
            throw new ServerStartException("the open file limit of this process is " + limit
                    + ", but a member needs at least " + (reserved() + MIN_CLIENTS)
                    + "; raise the limit with `ulimit -n`, or with LimitNOFILE= in the systemd unit");
        }
    }
}
