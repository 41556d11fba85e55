package dev.pharos.client.internal.channel;

import dev.pharos.client.model.Endpoint;
import dev.pharos.wire.proto.etcdserverpb.Member;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Selects those of the members' advertised client URLs that this client can reach. Not all are usable: etcd's default,
 * for example, is a loopback address.
 */
final class AdvertisedUrlFilter {
    private final boolean allowsLoopback;
    private final boolean requiresTls;
    private final Predicate<Endpoint> usesTls;

    /**
     * @param given the endpoints that the application configured
     * @param usesTls whether a connection to an endpoint uses TLS
     */
    AdvertisedUrlFilter(List<Endpoint> given, Predicate<Endpoint> usesTls) {
        this.allowsLoopback = given.stream().anyMatch(AdvertisedUrlFilter::isLoopback);
        this.requiresTls = given.stream().allMatch(usesTls);
        this.usesTls = usesTls;
    }

    /**
     * Returns the usable endpoints of all started voting members. Leaves out loopback addresses, unless the application
     * itself configured one, and endpoints without TLS if all configured endpoints use TLS.
     */
    List<Endpoint> filter(List<Member> members) {
        List<Endpoint> usable = new ArrayList<>();
        for (Member member : members) {
            if (!member.getIsLearner() && !member.getName().isEmpty()) {
                member.getClientURLsList().forEach(url -> add(url, usable));
            }
        }
        return usable;
    }

    private void add(String url, List<Endpoint> usable) {
        try {
            Endpoint endpoint = Endpoint.parse(url);
            if ((allowsLoopback || !isLoopback(endpoint)) && (!requiresTls || usesTls.test(endpoint))) {
                usable.add(endpoint);
            }
        } catch (IllegalArgumentException invalidUrl) {
            // An invalid URL is skipped; the other members can still be used.
        }
    }

    private static boolean isLoopback(Endpoint endpoint) {
        if (endpoint.path().isPresent() || endpoint.host().equals("localhost")) {
            return true;
        }
        try {
            // For a numeric address this does no DNS lookup.
            InetAddress address =
                    ConnectionFactory.isSingleAddress(endpoint) ? InetAddress.getByName(endpoint.host()) : null;
            return address != null && (address.isLoopbackAddress() || address.isAnyLocalAddress());
        } catch (UnknownHostException notNumeric) {
            return false;
        }
    }
}
