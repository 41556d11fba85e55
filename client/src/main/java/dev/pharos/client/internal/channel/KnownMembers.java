package dev.pharos.client.internal.channel;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.net.InetAddresses;
import dev.pharos.client.model.Endpoint;
import dev.pharos.wire.internal.DurableFiles;
import dev.pharos.wire.proto.etcdserverpb.Member;
import dev.pharos.wire.proto.etcdserverpb.MemberListResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a client has learned about its cluster.
 *
 * @param clusterId zero if it is unknown
 * @param endpoints those of the voting members; empty if the client does not follow the members
 */
record KnownMembers(long clusterId, List<Endpoint> endpoints) {
    static final KnownMembers NONE = new KnownMembers(0, List.of());

    /**
     * Selects the URLs that lead to exactly one voting member. A URL that several members advertise belongs to a load
     * balancer, or is etcd's default. The members without an ID in the list of a proxy are other proxies.
     *
     * <p>Loopback addresses count only if the whole cluster is on this machine. Otherwise, they may be port forwards.
     *
     * @param configured these keep their spelling
     */
    static KnownMembers of(MemberListResponse list, List<Endpoint> configured) {
        Map<String, Endpoint> byAddress = new TreeMap<>();
        list.getMembersList().stream()
                .filter(member -> !member.getIsLearner() && member.getID() != 0)
                .flatMap(KnownMembers::endpointsOf)
                .filter(endpoint -> !isShared(endpoint, list))
                .forEach(endpoint -> byAddress.put(addressOf(endpoint), endpoint));
        configured.forEach(given -> byAddress.replace(addressOf(given), given));
        boolean isLocal = configured.stream().anyMatch(KnownMembers::isLoopback)
                && byAddress.values().stream().allMatch(KnownMembers::isLoopback);
        return new KnownMembers(list.getHeader().getClusterId(), List.copyOf(byAddress.values()))
                .filter(endpoint -> isLocal || !isLoopback(endpoint));
    }

    static boolean isShared(Endpoint endpoint, MemberListResponse list) {
        return list.getMembersList().stream()
                        .filter(member ->
                                endpointsOf(member).map(KnownMembers::addressOf).anyMatch(addressOf(endpoint)::equals))
                        .count()
                > 1;
    }

    private static Stream<Endpoint> endpointsOf(Member member) {
        return member.getClientURLsList().stream().flatMap(url -> parse(url).stream());
    }

    private static Optional<Endpoint> parse(String url) {
        try {
            return Optional.of(Endpoint.parse(url));
        } catch (IllegalArgumentException invalid) {
            return Optional.empty();
        }
    }

    private static String addressOf(Endpoint endpoint) {
        return endpoint.host().equals("localhost") ? "127.0.0.1:" + endpoint.port() : endpoint.address();
    }

    private static boolean isLoopback(Endpoint endpoint) {
        if (!InetAddresses.isInetAddress(endpoint.host())) {
            return endpoint.path().isPresent() || endpoint.host().equals("localhost");
        }
        InetAddress address = InetAddresses.forString(endpoint.host());
        return address.isLoopbackAddress() || address.isAnyLocalAddress();
    }

    boolean contains(Endpoint endpoint) {
        return endpoints.stream().anyMatch(known -> addressOf(known).equals(addressOf(endpoint)));
    }

    KnownMembers filter(Predicate<Endpoint> isUsable) {
        return new KnownMembers(clusterId, endpoints.stream().filter(isUsable).toList());
    }

    /** Returns the file of the clients with this configuration. Other endpoints may be meant to lead elsewhere. */
    static Path fileIn(Path cacheDirectory, List<Endpoint> configured, Optional<String> cluster) {
        String identity = cluster.orElse("")
                + configured.stream().map(Endpoint::text).sorted().toList();
        return cacheDirectory.resolve("members-" + UUID.nameUUIDFromBytes(identity.getBytes(UTF_8)));
    }

    /** Returns the content of a file from {@link #save}; empty if the file is missing or damaged. */
    static Optional<KnownMembers> load(Path file) {
        try {
            List<String> lines = Files.readAllLines(file);
            return lines.size() < 2
                    ? Optional.empty()
                    : Optional.of(new KnownMembers(
                            Long.parseUnsignedLong(lines.get(0), 16),
                            lines.stream().skip(1).map(Endpoint::parse).toList()));
        } catch (IOException | IllegalArgumentException unusable) {
            return Optional.empty();
        }
    }

    void save(Path file) throws IOException {
        String text = Long.toHexString(clusterId)
                + endpoints.stream().map(Endpoint::text).collect(Collectors.joining("\n", "\n", "\n"));
        Files.createDirectories(file.toAbsolutePath().getParent());
        DurableFiles.replacePrivate(file, out -> out.write(text.getBytes(UTF_8)));
    }
}
