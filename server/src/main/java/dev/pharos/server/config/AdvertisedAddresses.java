package dev.pharos.server.config;

import dev.pharos.kvstore.cluster.ServerUrl;
import dev.pharos.server.observation.log.LogEntry.LogField;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Determines the URLs that a member advertises, and the default for {@code --initial-cluster}, as etcd does. A member
 * that listens on all interfaces and has no explicit advertised URLs advertises the machine's default address. Without
 * {@code --initial-cluster} and discovery, the cluster consists of this member alone.
 */
record AdvertisedAddresses(OptionValues values, Supplier<Optional<String>> machineAddress, EarlyLog log) {
    private static final String ALL_INTERFACES = "0.0.0.0";

    MemberUrls urls() {
        return new MemberUrls(
                values.urls("listen-peer-urls"),
                values.urls("listen-client-urls"),
                values.urls("listen-client-http-urls"),
                values.urls("listen-metrics-urls"),
                advertised("initial-advertise-peer-urls", values.urls("listen-peer-urls")),
                advertised("advertise-client-urls", values.urls("listen-client-urls")));
    }

    private List<ServerUrl> advertised(String flag, List<ServerUrl> listening) {
        List<ServerUrl> urls = values.urls(flag);
        if (values.isSet(flag)
                || listening.isEmpty()
                || !listening.get(0).host().equals(ALL_INTERFACES)) {
            return urls;
        }
        Optional<String> address = machineAddress.get();
        if (address.isEmpty()) {
            log.info("failed to detect default host");
            return urls;
        }
        log.info("detected default host for advertise", new LogField("host", address.get()));
        return List.of(listening.get(0).withHost(address.get()));
    }

    String initialCluster(MemberUrls urls) {
        if (values.isSet("initial-cluster")) {
            return values.text("initial-cluster");
        }
        boolean isDiscovered = Stream.of("discovery", "discovery-srv", "discovery-srv-name", "discovery-endpoints")
                .anyMatch(values::hasText);
        if (isDiscovered) {
            return "";
        }
        String name = values.text("name");
        return String.join(
                ",", urls.advertisePeer().stream().map(url -> name + "=" + url).toList());
    }
}
