package dev.pharos.cli.etcd.v2.client;

import java.util.Optional;

/**
 * A successful response of the keys API: the result of a request, or a change that a watch reports.
 *
 * @param action such as {@code set}, {@code compareAndSwap} or {@code expire}
 * @param storeIndex the index of the whole tree, from the header {@code X-Etcd-Index}
 */
public record V2KeysResult(String action, V2ResponseNode node, Optional<V2ResponseNode> previous, long storeIndex) {
    /** Whether the node no longer exists. */
    public boolean isRemoval() {
        return action.equals("delete") || action.equals("compareAndDelete") || action.equals("expire");
    }
}
