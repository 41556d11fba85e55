package dev.pharos.agent.sites;

import com.google.protobuf.ByteString;
import dev.pharos.client.Client;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.model.Endpoint;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import dev.pharos.wire.proto.etcdserverpb.ResponseHeader;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The cluster that a link reads, and the checks that it is the right one. Thread-safe. */
record LinkSource(Client client, Client target, LinkOptions options) {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    List<String> urls() {
        return client.endpoints().stream().map(Endpoint::toString).toList();
    }

    /**
     * Returns the id and the current revision of the source.
     *
     * @param last the checkpoint of the existing copy
     * @throws LinkException if it is this site's own cluster, or not the cluster from which the copy was made
     */
    ResponseHeader identify(Optional<Checkpoint> last) {
        String name = options.site().site();
        String ownKey = options.site().linkPrefix();
        ResponseHeader before = Futures.await(header(target, ownKey));
        ResponseHeader source = Futures.await(header(client, options.prefix()));
        // Two clusters that were started with the same flags have the same id, but hardly the same revision.
        if (source.getClusterId() == before.getClusterId()
                && before.getRevision() <= source.getRevision()
                && source.getRevision() <= Futures.await(header(target, ownKey)).getRevision()) {
            throw new LinkException("a site cannot import itself: --import " + name
                    + " points to the same cluster as --endpoints; specify the URLs of the other site");
        }
        if (last.isPresent()
                && Collections.disjoint(last.get().urls(), urls())
                && findHistory(last.get(), source) == Checkpoint.History.OTHER) {
            throw new LinkException("two sources have the name " + name + ": the copy is from "
                    + String.join(",", last.get().urls())
                    + ", but this agent imports a different cluster at " + String.join(",", urls())
                    + "; correct --import, or if the site has moved, run: pharos sites accept " + name);
        }
        return source;
    }

    /** Asks each URL of the source. Those that don't respond prove nothing. */
    void requireOneCluster(ResponseHeader expected) {
        List<Client> members = client.endpoints().size() < 2
                ? List.of()
                : client.endpoints().stream().map(client::forEndpoint).toList();
        try {
            List<CompletableFuture<Long>> ids = members.stream()
                    .map(member -> header(member, options.prefix())
                            .handle((header, failure) -> (failure == null ? header : expected).getClusterId()))
                    .toList();
            if (ids.stream().anyMatch(id -> Futures.await(id) != expected.getClusterId())) {
                throw new LinkException(
                        "two sources have the name " + options.site().site() + ": the URLs " + String.join(",", urls())
                                + " belong to different clusters; correct --import");
            }
        } finally {
            members.forEach(Client::close);
        }
    }

    private static CompletableFuture<ResponseHeader> header(Client cluster, String key) {
        RangeRequest request = RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setCountOnly(true)
                .build();
        return cluster.rpc().kv().range(request, TIMEOUT).thenApply(RangeResponse::getHeader);
    }

    /** Returns the checkpoint at this state, before its keys are noted. */
    Checkpoint checkpointAt(ResponseHeader state) {
        return Checkpoint.incomplete(state.getClusterId(), urls()).at(state.getRevision());
    }

    Checkpoint.History findHistory(Checkpoint checkpoint, ResponseHeader state) {
        return checkpoint.cluster() == state.getClusterId()
                ? checkpoint.findIn(client.kv(), options.prefix())
                : Checkpoint.History.OTHER;
    }
}
