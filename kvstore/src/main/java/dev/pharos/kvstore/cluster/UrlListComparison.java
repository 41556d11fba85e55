package dev.pharos.kvstore.cluster;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Compares two URL lists, one of which may contain host names and the other IP addresses. Host names are only resolved
 * if the strings differ. Names that can't be resolved are retried until the timeout, which starts with the creation of
 * this object; after that, each further name is tried once. Not thread-safe.
 */
public final class UrlListComparison {
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
    private static final String LOCALHOST = "localhost";

    private final HostResolver hosts;
    private final long deadlineNanos;
    private final Map<String, String> resolved = new HashMap<>();

    /** @param timeout for retries of unknown names, for all comparisons together */
    public UrlListComparison(HostResolver hosts, Duration timeout) {
        this.hosts = hosts;
        this.deadlineNanos = System.nanoTime() + timeout.toNanos();
    }

    private static final class UrlResolutionException extends Exception {
        private static final long serialVersionUID = 1L;

        UrlResolutionException(String text) {
            super(text);
        }
    }

    /** Returns why the lists don't point to the same addresses, in etcd's words; empty if they do. */
    public Optional<String> difference(List<String> some, List<String> others) throws InterruptedException {
        if (some.size() != others.size()) {
            return Optional.of("len(" + quoted(some) + ") != len(" + quoted(others) + ")");
        }
        List<String> left = some.stream().sorted().toList();
        List<String> right = others.stream().sorted().toList();
        if (left.equals(right)) {
            return Optional.empty();
        }
        try {
            List<String> addresses = resolve(left);
            List<String> otherAddresses = resolve(right);
            return addresses.equals(otherAddresses) ? Optional.empty() : Optional.of(firstDifference(left, right));
        } catch (UrlResolutionException reason) {
            return Optional.ofNullable(reason.getMessage());
        }
    }

    /** Returns the first difference. Like etcd, it doesn't resolve {@code localhost} there. */
    private String firstDifference(List<String> some, List<String> others)
            throws UrlResolutionException, InterruptedException {
        List<String> left = shown(some);
        List<String> right = shown(others);
        int index = 0;
        while (index < left.size() - 1 && left.get(index).equals(right.get(index))) {
            index++;
        }
        return "resolved urls: \"" + left.get(index) + "\" != \"" + right.get(index) + "\"";
    }

    private List<String> shown(List<String> urls) throws UrlResolutionException, InterruptedException {
        List<String> shown = new ArrayList<>();
        for (String url : urls) {
            shown.add(
                    parse(url).host().equals(LOCALHOST)
                            ? url
                            : resolve(List.of(url)).get(0));
        }
        Collections.sort(shown);
        return shown;
    }

    private static String quoted(List<String> urls) {
        return urls.stream().map(url -> "\"" + url + "\"").collect(Collectors.joining(" ", "[", "]"));
    }

    private List<String> resolve(List<String> urls) throws UrlResolutionException, InterruptedException {
        List<String> found = new ArrayList<>();
        for (String url : urls) {
            String known = resolved.get(url);
            if (known == null) {
                known = resolve(url);
                resolved.put(url, known);
            }
            found.add(known);
        }
        Collections.sort(found);
        return found;
    }

    private String resolve(String text) throws UrlResolutionException, InterruptedException {
        ServerUrl url = parse(text);
        if (url.isUnix()) {
            return text;
        }
        while (true) {
            try {
                return url.withHost(hosts.resolve(url.host()).getHostAddress()).toString();
            } catch (UnknownHostException unknown) {
                if (System.nanoTime() - deadlineNanos >= 0) {
                    throw new UrlResolutionException(
                            "failed to resolve \"" + text + "\" (lookup " + url.host() + ": no such host)");
                }
            }
            TimeUnit.MILLISECONDS.sleep(RETRY_DELAY.toMillis());
        }
    }

    private static ServerUrl parse(String text) throws UrlResolutionException {
        try {
            return ServerUrl.parseList(text).get(0);
        } catch (IllegalArgumentException malformed) {
            throw new UrlResolutionException("failed to parse string to URL: \"" + text + "\"");
        }
    }

    /** Resolves host names. May block on DNS. */
    @FunctionalInterface
    public interface HostResolver {
        /** The resolver of the operating system. */
        HostResolver SYSTEM = HostResolver::ofSystem;

        InetAddress resolve(String host) throws UnknownHostException;

        private static InetAddress ofSystem(String host) throws UnknownHostException {
            if (host.isEmpty()) {
                // Java would resolve an empty name to the loopback address.
                throw new UnknownHostException("empty host name");
            }
            return InetAddress.getByName(host);
        }
    }
}
