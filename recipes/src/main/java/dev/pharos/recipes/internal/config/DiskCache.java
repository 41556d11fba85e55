package dev.pharos.recipes.internal.config;

import dev.pharos.client.Client;
import dev.pharos.client.InternalClients;
import dev.pharos.client.internal.CacheDirectory;
import dev.pharos.formats.internal.config.ConfigEntry;
import dev.pharos.wire.value.Bytes;
import java.nio.file.Path;
import java.util.List;

/** Decides where an application keeps the copies with which it can start during an outage. */
public final class DiskCache {
    private DiskCache() {}

    /**
     * Returns the path of a cache. The home directory serves all clusters, so its names also depend on the cluster.
     *
     * @param variant any other input that distinguishes this cache from others
     */
    public static Path pathOf(Path root, Client client, String application, Object variant) {
        String identity = List.of(
                        application,
                        InternalClients.namespace(client).prefix().toHex(),
                        variant,
                        root.equals(CacheDirectory.inHome())
                                ? client.rpc().channel().clusterName()
                                : "")
                .toString();
        return root.resolve(application.replaceAll("[^\\w.-]", "_") + "-"
                + ConfigEntry.hash(Bytes.fromUtf8(identity)).substring(0, 8));
    }
}
