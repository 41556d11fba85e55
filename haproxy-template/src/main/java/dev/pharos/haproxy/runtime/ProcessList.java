package dev.pharos.haproxy.runtime;

import java.io.IOException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The processes of a HAProxy in master-worker mode, as {@code show proc} reports them.
 *
 * @param master the process id of the master
 * @param reloads the number of reloads, including failed ones
 * @param failed the number of failed reloads since the last successful one
 * @param workers the process ids of the current workers
 * @param leaving the process ids of workers with an earlier configuration, which finish their sessions
 */
public record ProcessList(long master, int reloads, int failed, List<Long> workers, List<Long> leaving) {
    private static final Pattern MASTER = Pattern.compile("(?m)^([0-9]+) +master +([0-9]+)(?: +\\[failed: ([0-9]+)])?");
    private static final Pattern WORKER = Pattern.compile("(?m)^([0-9]+) +worker ");

    /**
     * Parses a response.
     *
     * @throws IOException if it isn't the response of a master
     */
    public static ProcessList parse(String answer) throws IOException {
        Matcher master = MASTER.matcher(answer);
        if (!master.find()) {
            throw new IOException("the response to `show proc` lists no HAProxy master; check --master");
        }
        int old = answer.indexOf("# old workers");
        String current = old < 0 ? answer : answer.substring(0, old);
        int failed = master.group(3) == null ? 0 : Integer.parseInt(master.group(3));
        return new ProcessList(
                Long.parseLong(master.group(1)),
                Integer.parseInt(master.group(2)),
                failed,
                workers(current),
                workers(answer.substring(current.length())));
    }

    private static List<Long> workers(String part) {
        return WORKER.matcher(part)
                .results()
                .map(worker -> Long.parseLong(worker.group(1)))
                .toList();
    }
}
