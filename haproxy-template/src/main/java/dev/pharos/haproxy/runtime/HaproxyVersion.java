package dev.pharos.haproxy.runtime;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The version of a running HAProxy, and its support for dynamic servers.
 *
 * @param version as HAProxy reports it, such as {@code 2.6.12-1+deb12u4}
 * @param serverWords the options that it accepts for dynamic servers; empty before 2.6, where they were experimental
 */
public record HaproxyVersion(String version, Set<String> serverWords) {
    private static final Pattern PROCESS = Pattern.compile("(?m)^Pid: ([0-9]+)$");
    private static final Pattern VERSION = Pattern.compile("(?m)^Version: (.+)$");
    private static final List<RuntimeCommand> QUESTIONS = List.of(
            RuntimeCommand.ask("show info"),
            RuntimeCommand.ask("help add server"),
            RuntimeCommand.ask("add server help"));

    public HaproxyVersion {
        serverWords = Set.copyOf(serverWords);
    }

    /**
     * Queries a running HAProxy.
     *
     * @throws IOException if it doesn't answer
     */
    public static HaproxyVersion of(HaproxyWorker worker) throws IOException {
        List<String> answers = worker.ask(QUESTIONS);
        boolean takesServers = answers.get(1).contains("add server <");
        return new HaproxyVersion(
                find(VERSION, answers.get(0)), takesServers ? DynamicServerKeywords.of(answers.get(2)) : Set.of());
    }

    /** Returns the process id in an answer to {@code show info}. */
    public static long process(String info) throws IOException {
        return Long.parseLong(find(PROCESS, info));
    }

    private static String find(Pattern pattern, String info) throws IOException {
        Matcher matcher = pattern.matcher(info);
        if (!matcher.find()) {
            throw new IOException(
                    "HAProxy answered '" + info.lines().findFirst().orElse("") + "' to `show info`");
        }
        return matcher.group(1);
    }
}
