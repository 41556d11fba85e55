package dev.pharos.kvstore.watch.protocol;

import dev.pharos.wire.internal.Tenant;
import dev.pharos.wire.value.Bytes;
import java.util.List;

/**
 * The watches of one stream at one moment.
 *
 * @param address empty for a stream inside the server
 * @param keys the first key of each watch
 */
public record OpenWatches(Tenant tenant, String address, List<Bytes> keys) {}
