package dev.pharos.server.cluster.peer;

import dev.pharos.kvstore.cluster.EtcdVersions;
import dev.pharos.server.cluster.peer.connection.LocalMember;
import dev.pharos.server.network.http.RequestHead;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads and validates the headers in which the sender of a request identifies itself. */
final class PeerRequestHeaders {
    /** The version of members that send no version header, as etcd assumes it. */
    private static final String DEFAULT_VERSION = "2.0.0";

    private PeerRequestHeaders() {}

    /** Returns why the sender's request must be rejected; empty if its version and cluster match. */
    static Optional<String> rejection(RequestHead head, LocalMember self) {
        if (!isCompatible(head, self)) {
            return Optional.of("incompatible version");
        }
        boolean sameCluster = head.header(LocalMember.CLUSTER)
                .filter(Long.toHexString(self.clusterId())::equals)
                .isPresent();
        return sameCluster ? Optional.empty() : Optional.of("cluster ID mismatch");
    }

    private static boolean isCompatible(RequestHead head, LocalMember self) {
        Optional<MemberVersion> theirs = version(head, LocalMember.VERSION);
        Optional<MemberVersion> theirMinimum = version(head, LocalMember.MINIMUM_VERSION);
        Optional<MemberVersion> ours = MemberVersion.parse(self.serverVersion());
        Optional<MemberVersion> ourMinimum = MemberVersion.parse(self.minimumClusterVersion());
        return theirs.isPresent()
                && theirMinimum.isPresent()
                && theirs.get().compareTo(ourMinimum.orElseThrow()) >= 0
                && theirMinimum.get().compareTo(ours.orElseThrow()) <= 0;
    }

    private static Optional<MemberVersion> version(RequestHead head, String header) {
        return MemberVersion.parse(
                head.header(header).filter(text -> !text.isEmpty()).orElse(DEFAULT_VERSION));
    }

    /** Whether the sender can't apply the writes of the v2 API. */
    static boolean lacksV2(RequestHead head) {
        MemberVersion first = MemberVersion.parse(EtcdVersions.FIRST_WITHOUT_V2).orElseThrow();
        return head.header(LocalMember.APPLIES_V2).isEmpty()
                && version(head, LocalMember.VERSION)
                        .filter(theirs -> theirs.compareTo(first) >= 0)
                        .isPresent();
    }

    static Optional<Long> sender(RequestHead head) {
        return head.header(LocalMember.FROM).flatMap(PeerRequestHeaders::memberId);
    }

    /** The sender's member ID for event reports; {@code unknown} if it isn't a known peer. */
    static String senderName(RequestHead head, PeerRegistry registry) {
        long id = sender(head).map(registry::reportedId).orElse(0L);
        return id == 0 ? "unknown" : Long.toHexString(id);
    }

    static Optional<Long> memberId(String hex) {
        try {
            return Optional.of(Long.parseUnsignedLong(hex, 16));
        } catch (NumberFormatException malformed) {
            return Optional.empty();
        }
    }

    /** The peer URLs that the sender advertises. */
    static List<String> peerUrls(RequestHead head) {
        return head.header(LocalMember.URLS).stream()
                .flatMap(list -> Arrays.stream(list.split(",")))
                .filter(url -> !url.isEmpty())
                .toList();
    }

    /** The part of a server version that decides whether two members are compatible. */
    private record MemberVersion(int major, int minor) implements Comparable<MemberVersion> {
        private static final Pattern FORM = Pattern.compile("(\\d{1,6})\\.(\\d{1,6})\\..{1,60}");
        private static final Comparator<MemberVersion> ORDER =
                Comparator.comparingInt(MemberVersion::major).thenComparingInt(MemberVersion::minor);

        static Optional<MemberVersion> parse(String text) {
            Matcher parts = FORM.matcher(text);
            return parts.matches()
                    ? Optional.of(new MemberVersion(Integer.parseInt(parts.group(1)), Integer.parseInt(parts.group(2))))
                    : Optional.empty();
        }

        @Override
        public int compareTo(MemberVersion other) {
            return ORDER.compare(this, other);
        }
    }
}
