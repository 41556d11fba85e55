package dev.pharos.agent.dns;

import java.time.Duration;

/**
 * How queries are answered.
 *
 * @param ttl of the answers for services without the setting {@code dns-ttl}
 * @param negativeTtl how long resolvers may remember that a name or a type doesn't exist
 * @param maxStale how long answers are still given while the registry is unavailable
 * @param answerLimit the number of instances in an answer; others are left out without notice
 * @param isOnlyPassing whether instances that are warming or degraded are left out
 */
public record DnsOptions(
        Duration ttl, Duration negativeTtl, Duration maxStale, int answerLimit, boolean isOnlyPassing) {
    /** As many SRV records as a TCP message surely holds with their addresses. */
    public static final int MAX_ANSWERS = 500;

    public DnsOptions {
        if (answerLimit < 1 || answerLimit > MAX_ANSWERS) {
            throw new IllegalArgumentException(
                    "--dns-answer-limit must be from 1 to " + MAX_ANSWERS + ", not " + answerLimit);
        }
    }
}
