package dev.pharos.haproxy.runtime;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The version of a running HAProxy, and its support for dynamic servers.
 *
 * @param version as HAProxy reports it, such as {@code 2.6.12-1+deb12u4}
 * @param serverWords the options that it accepts for dynamic servers; empty before 2.6, where they were experimental
 */
record HaproxyVersion(String version, Set<String> serverWords) {
    private static final Pattern PROCESS = Pattern.compile("(?m)^Pid: ([0-9]+)$");
    private static final Pattern VERSION = Pattern.compile("(?m)^Version: (.+)$");
    private static final List<RuntimeCommand> QUESTIONS = List.of(
            RuntimeCommand.ask("show info"),
            RuntimeCommand.ask("help add server"),
            RuntimeCommand.ask("add server help"));

    /** The options that 2.6 accepts (management guide, 9.3, {@code add server}). Newer versions list theirs. */
    private static final Set<String> OF_2_6 = Set.of("""
            agent-addr agent-check agent-inter agent-port agent-send allow-0rtt alpn addr backup
            ca-file check check-alpn check-proto check-send-proxy check-sni check-ssl check-via-socks4
            ciphers ciphersuites crl-file crt disabled downinter enabled error-limit fall fastinter
            force-sslv3 force-tlsv10 force-tlsv11 force-tlsv12 force-tlsv13 id inter maxconn maxqueue
            minconn no-ssl-reuse no-sslv3 no-tlsv10 no-tlsv11 no-tlsv12 no-tlsv13 no-tls-tickets npn
            observe on-error on-marked-down on-marked-up pool-low-conn pool-max-conn pool-purge-delay
            port proto proxy-v2-options rise send-proxy send-proxy-v2 send-proxy-v2-ssl
            send-proxy-v2-ssl-cn slowstart sni source ssl ssl-max-ver ssl-min-ver tfo tls-tickets
            track usesrc verify verifyhost weight ws""".split("\\s"));

    /**
     * Queries a running HAProxy.
     *
     * @throws IOException if it doesn't respond
     */
    static HaproxyVersion of(HaproxyWorker worker) throws IOException {
        List<String> answers = worker.ask(QUESTIONS);
        boolean takesServers = answers.get(1).contains("add server <");
        return new HaproxyVersion(find(VERSION, answers.get(0)), takesServers ? serverWords(answers.get(2)) : Set.of());
    }

    /** @param help the response to {@code add server help}, which 2.6 rejects as an error */
    private static Set<String> serverWords(String help) {
        return help.startsWith("List of keywords supported for dynamic server")
                ? help.lines().skip(1).map(String::strip).collect(Collectors.toUnmodifiableSet())
                : OF_2_6;
    }

    /** Returns the process id in a response to {@code show info}. */
    static long process(String info) throws IOException {
        return Long.parseLong(find(PROCESS, info));
    }

    private static String find(Pattern pattern, String info) throws IOException {
        Matcher matcher = pattern.matcher(info);
        if (!matcher.find()) {
            throw new IOException("unexpected response from HAProxy to `show info`: '"
                    + info.lines().findFirst().orElse("") + "'");
        }
        return matcher.group(1);
    }
}
