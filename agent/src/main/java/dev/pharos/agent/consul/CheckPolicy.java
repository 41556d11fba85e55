package dev.pharos.agent.consul;

import dev.pharos.agent.front.RefusedException;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Decides what the checks of Consul's API may call. A check sends requests from the agent's machine, so by default it may
 * only read from the address that its instance has published, does not follow redirects, and does not report the body of
 * a response.
 *
 * @param allowedHosts that checks may call with any request; {@code *} allows all hosts, and redirects
 */
public record CheckPolicy(Set<String> allowedHosts) {
    private static final Pattern LOOPBACK = Pattern.compile("(?i)localhost|127(\\.\\d{1,3}){3}|::1|0:0:0:0:0:0:0:1");

    boolean followsRedirects() {
        return allowedHosts.contains("*");
    }

    boolean allows(String host) {
        return followsRedirects() || allowedHosts.stream().anyMatch(host::equalsIgnoreCase);
    }

    /**
     * Rejects a check that the policy does not allow.
     *
     * @param ownHost the address of the instance
     * @param nodeHost the address of this machine. An instance that has it may also be checked over loopback
     */
    void require(CheckDefinition.Target target, String ownHost, String nodeHost) {
        if (allows(target.host())) {
            return;
        }
        String remedy = "; to allow it, start the agent with --allow-check-hosts " + target.host();
        boolean isLocal =
                ownHost.equalsIgnoreCase(nodeHost) || LOOPBACK.matcher(ownHost).matches();
        boolean callsThisMachine = target.host().equalsIgnoreCase(nodeHost)
                || LOOPBACK.matcher(target.host()).matches();
        if (!target.host().equalsIgnoreCase(ownHost) && !(isLocal && callsThisMachine)) {
            throw new RefusedException(
                    403,
                    "Permission denied: a check may only call its own instance at " + ownHost + ", not " + target.host()
                            + remedy);
        }
        if (!target.onlyReads()) {
            throw new RefusedException(
                    403, "Permission denied: an HTTP check may only send GET or HEAD without a body" + remedy);
        }
    }
}
