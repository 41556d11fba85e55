package dev.pharos.server.cluster.peer;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.kvstore.cluster.MemberJson;
import dev.pharos.runtime.text.JsonBuilder;
import dev.pharos.server.cluster.peer.connection.LocalMember;
import dev.pharos.server.cluster.peer.connection.PeerThreads;
import dev.pharos.server.network.tls.TlsContext;
import dev.pharos.wire.internal.CompletionCause;
import dev.pharos.wire.proto.etcdserverpb.LeaseKeepAliveRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseKeepAliveResponse;
import dev.pharos.wire.proto.etcdserverpb.LeaseTimeToLiveRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseTimeToLiveResponse;
import dev.pharos.wire.proto.leasepb.LeaseInternalRequest;
import dev.pharos.wire.proto.leasepb.LeaseInternalResponse;
import dev.pharos.wire.proto.pharospb.HistoryUse;
import dev.pharos.wire.proto.pharospb.IsWatchedRequest;
import dev.pharos.wire.proto.pharospb.IsWatchedResponse;
import dev.pharos.wire.proto.pharospb.LeaseIds;
import dev.pharos.wire.proto.pharospb.RenewalBatch;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * HTTP client for the API that members offer each other. If a member has several peer URLs, they are tried in turn
 * until one responds. Every future completes within a bounded time. It fails with {@link PeerRejectedException} if a
 * member rejected the request, and with {@link PeerUnreachableException} if none responded. Thread-safe.
 */
public final class PeerClient implements AutoCloseable {
    /** Where a member serves its report for the console. etcd lacks this path and the following ones. */
    public static final String REPORT_PATH = "/members/report";

    public static final String USAGE_PATH = "/members/usage/";
    public static final String SERVICE_EVENTS_PATH = "/members/service-events/";
    static final String WATCHED_PATH = "/members/watched";
    static final String ATTENDED_PATH = "/members/attended";

    static final String RENEWALS_PATH = "/members/renewals";
    static final String HISTORY_PATH = "/members/history";

    /** Followed by a method of etcd's service {@code Cluster}. */
    static final String JOIN_PATH = "/members/join/";

    private static final String PROTOBUF = "application/protobuf";
    private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(10);
    private static final int THREADS = 2;
    private static final int OK = 200;

    private final ExecutorService threads;
    private final HttpClient http;
    private final Duration timeout;

    /** @param timeout for one request to one URL */
    public PeerClient(Duration timeout, TlsContext tls) {
        // The queue is bounded by the number of open requests, which the callers limit.
        this.threads = PeerThreads.newPool("peer-questions", THREADS, Integer.MAX_VALUE);
        this.timeout = timeout;
        this.http = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .followRedirects(HttpClient.Redirect.NEVER)
                .sslContext(tls.clientContext())
                .sslParameters(tls.clientParameters())
                .executor(threads)
                .build();
    }

    /** Like {@link #members}, with a longer timeout for a joining member, whose first TLS handshake takes seconds. */
    public CompletableFuture<RemoteCluster> membersToJoin(List<String> peerUrls) {
        return members(peerUrls, JOIN_TIMEOUT);
    }

    /** Fetches the members of a cluster from the first URL that responds. */
    public CompletableFuture<RemoteCluster> members(List<String> peerUrls) {
        return members(peerUrls, timeout);
    }

    private CompletableFuture<RemoteCluster> members(List<String> peerUrls, Duration timeoutPerUrl) {
        return tryInTurn(
                peerUrls,
                url -> send(request(url + "/members").timeout(timeoutPerUrl).GET())
                        .thenApply(PeerClient::toRemoteCluster));
    }

    /** Fetches the server version of a member, {@code X.Y.Z}. */
    public CompletableFuture<String> version(ClusterMember member) {
        return fetchVersion(member, "etcdserver");
    }

    /** Fetches the cluster version from a member, {@code X.Y.Z}; some other string while no version is set. */
    public CompletableFuture<String> clusterVersion(ClusterMember member) {
        return fetchVersion(member, "etcdcluster");
    }

    private CompletableFuture<String> fetchVersion(ClusterMember member, String field) {
        Function<JsonElement, String> reader =
                body -> body.getAsJsonObject().get(field).getAsString();
        return tryInTurn(
                member.peerUrls(),
                url -> send(request(url + "/version").GET()).thenApply(response -> parseJson(response, reader)));
    }

    /** Fetches what a member reports for the console, as JSON. Members of etcd reject this request. */
    public CompletableFuture<String> report(ClusterMember member) {
        return fetchText(member, REPORT_PATH);
    }

    /** Fetches a member's usage by client in the last minute or hour, as JSON. Members of etcd reject this request. */
    public CompletableFuture<String> usage(ClusterMember member, String window) {
        return fetchText(member, USAGE_PATH + window);
    }

    /** Fetches the events of services that a member has recorded in the revisions {@code (after, through]}. */
    public CompletableFuture<String> serviceEvents(ClusterMember member, long after, long through) {
        return fetchText(member, SERVICE_EVENTS_PATH + after + "/" + through);
    }

    private CompletableFuture<String> fetchText(ClusterMember member, String path) {
        return tryInTurn(
                member.peerUrls(),
                url -> send(request(url + path).GET()).thenApply(response -> new String(response.body(), UTF_8)));
    }

    /** Asks the leader to promote a learner to a voting member. */
    public CompletableFuture<List<ClusterMember>> promote(ClusterMember leader, long learner, String token) {
        String path = "/members/promote/" + Long.toUnsignedString(learner);
        return tryInTurn(
                leader.peerUrls(),
                url -> send(request(url + path).header("Authorization", token).POST(BodyPublishers.noBody()))
                        .thenApply(response -> parseJson(response, PeerClient::members)));
    }

    /** Lists, adds or removes members, with this member's peer certificate instead of a login. */
    public <A> CompletableFuture<A> join(ClusterMember voter, String method, Message request, Parser<A> parser) {
        return tryInTurn(voter.peerUrls(), url -> post(url + JOIN_PATH + method, request, parser));
    }

    /** Asks the leader to renew a lease. */
    public CompletableFuture<LeaseKeepAliveResponse> renew(ClusterMember leader, long lease) {
        LeaseKeepAliveRequest request =
                LeaseKeepAliveRequest.newBuilder().setID(lease).build();
        return tryInTurn(leader.peerUrls(), url -> post(url + "/leases", request, LeaseKeepAliveResponse.parser()));
    }

    /** Asks the leader to renew several leases, and returns a result for each. */
    public CompletableFuture<List<Long>> renewAll(ClusterMember leader, List<Long> leases) {
        RenewalBatch request = RenewalBatch.newBuilder().addAllValues(leases).build();
        return tryInTurn(leader.peerUrls(), url -> post(url + RENEWALS_PATH, request, RenewalBatch.parser()))
                .thenApply(response -> {
                    if (response.getValuesCount() != leases.size()) {
                        throw new PeerUnreachableException("the response contains the wrong number of leases");
                    }
                    return response.getValuesList();
                });
    }

    /** Asks a member whether one of its clients watches a range that contains a key. */
    public CompletableFuture<Boolean> isWatched(ClusterMember member, IsWatchedRequest request) {
        return tryInTurn(member.peerUrls(), url -> post(url + WATCHED_PATH, request, IsWatchedResponse.parser()))
                .thenApply(IsWatchedResponse::getWatched);
    }

    /** Asks a member for which of these leases a client holds a stream. */
    public CompletableFuture<Set<Long>> attended(ClusterMember member, Set<Long> leases) {
        LeaseIds request = LeaseIds.newBuilder().addAllIds(leases).build();
        return tryInTurn(member.peerUrls(), url -> post(url + ATTENDED_PATH, request, LeaseIds.parser()))
                .thenApply(response -> Set.copyOf(response.getIdsList()));
    }

    /** Asks a member how its clients use the history. */
    CompletableFuture<HistoryUse> historyUse(ClusterMember member) {
        return tryInTurn(
                member.peerUrls(),
                url -> post(url + HISTORY_PATH, HistoryUse.getDefaultInstance(), HistoryUse.parser()));
    }

    /** Asks the leader for the remaining TTL of a lease. */
    public CompletableFuture<LeaseTimeToLiveResponse> timeToLive(ClusterMember leader, LeaseTimeToLiveRequest request) {
        LeaseInternalRequest envelope = LeaseInternalRequest.newBuilder()
                .setLeaseTimeToLiveRequest(request)
                .build();
        return tryInTurn(
                        leader.peerUrls(),
                        url -> post(url + "/leases/internal", envelope, LeaseInternalResponse.parser()))
                .thenApply(LeaseInternalResponse::getLeaseTimeToLiveResponse);
    }

    /**
     * A request for a member's hash.
     *
     * @param timeout for one URL; longer than usual, because the member may have to read its whole store
     */
    public record PeerHashRequest(long clusterId, long revision, Duration timeout) {}

    /** Fetches the hash of a member's data at a revision. */
    public CompletableFuture<PeerHashResponse> hashKv(ClusterMember member, PeerHashRequest request) {
        JsonBuilder body = JsonBuilder.object("revision", request.revision());
        return tryInTurn(
                member.peerUrls(),
                url -> send(request(url + "/members/hashkv")
                                .timeout(request.timeout())
                                .header(LocalMember.CLUSTER, Long.toHexString(request.clusterId()))
                                .header("Content-Type", "application/json")
                                .method("GET", BodyPublishers.ofString(body.toString())))
                        .thenApply(response -> parseJson(response, PeerHashResponse::read)));
    }

    private HttpRequest.Builder request(String url) {
        return HttpRequest.newBuilder(URI.create(url)).timeout(timeout);
    }

    private <T> CompletableFuture<T> post(String url, Message message, Parser<T> parser) {
        return send(request(url)
                        .header("Content-Type", PROTOBUF)
                        .POST(BodyPublishers.ofByteArray(message.toByteArray())))
                .thenApply(response -> parseProtobuf(response, parser));
    }

    private CompletableFuture<HttpResponse<byte[]>> send(HttpRequest.Builder request) {
        return http.sendAsync(request.build(), BodyHandlers.ofByteArray()).thenApply(PeerClient::requireOk);
    }

    private static HttpResponse<byte[]> requireOk(HttpResponse<byte[]> response) {
        if (response.statusCode() != OK) {
            throw new PeerRejectedException(response.statusCode(), new String(response.body(), UTF_8));
        }
        return response;
    }

    /** Tries the URLs in turn. A request that one URL rejected isn't sent to the others. */
    private static <T> CompletableFuture<T> tryInTurn(
            List<String> urls, Function<String, CompletableFuture<T>> request) {
        CompletableFuture<T> result =
                CompletableFuture.failedFuture(new PeerUnreachableException("no peer URL responded: " + urls));
        for (String url : urls) {
            result = result.exceptionallyCompose(failure -> CompletionCause.of(failure) instanceof PeerRejectedException
                    ? CompletableFuture.failedFuture(CompletionCause.of(failure))
                    : attempt(url, request));
        }
        return result.exceptionallyCompose(failure -> {
            Throwable cause = CompletionCause.of(failure);
            return CompletableFuture.failedFuture(
                    cause instanceof PeerRejectedException
                            ? cause
                            : new PeerUnreachableException("no response from " + urls + ": " + cause));
        });
    }

    private static <T> CompletableFuture<T> attempt(String url, Function<String, CompletableFuture<T>> request) {
        try {
            return request.apply(url);
        } catch (RuntimeException invalidUrl) {
            return CompletableFuture.failedFuture(invalidUrl);
        }
    }

    private static RemoteCluster toRemoteCluster(HttpResponse<byte[]> response) {
        String id = response.headers().firstValue(LocalMember.CLUSTER).orElse("");
        try {
            return new RemoteCluster(Long.parseUnsignedLong(id, 16), parseJson(response, PeerClient::members));
        } catch (NumberFormatException malformed) {
            throw new PeerUnreachableException("the response has no valid cluster ID: \"" + id + "\"");
        }
    }

    private static List<ClusterMember> members(JsonElement body) {
        List<ClusterMember> members = new ArrayList<>();
        for (JsonElement each : body instanceof JsonArray array ? array : new JsonArray()) {
            members.add(MemberJson.read(each.toString()));
        }
        return members;
    }

    private static <T> T parseJson(HttpResponse<byte[]> response, Function<JsonElement, T> reader) {
        String body = new String(response.body(), UTF_8);
        try {
            return reader.apply(JsonParser.parseString(body));
        } catch (JsonParseException
                | IllegalArgumentException
                | IllegalStateException
                | NullPointerException malformed) {
            throw new PeerUnreachableException("the response is malformed: " + body);
        }
    }

    private static <T> T parseProtobuf(HttpResponse<byte[]> response, Parser<T> parser) {
        try {
            return parser.parseFrom(response.body());
        } catch (InvalidProtocolBufferException malformed) {
            throw new PeerUnreachableException("the response is malformed: " + malformed.getMessage());
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }

    /** Another member responded with an HTTP error status. */
    public static final class PeerRejectedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final int status;
        private final String text;

        PeerRejectedException(int status, String text) {
            super(text.strip(), null, false, false);
            this.text = text.strip();
            this.status = status;
        }

        public String text() {
            return text;
        }

        /** The HTTP status code. */
        public int status() {
            return status;
        }
    }

    /** No member sent a usable response. A request that changes something may have been executed nevertheless. */
    static final class PeerUnreachableException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        PeerUnreachableException(String text) {
            super(text, null, false, false);
        }
    }

    /** The cluster as one of its members describes it. */
    public record RemoteCluster(long clusterId, List<ClusterMember> members) {
        public RemoteCluster {
            members = List.copyOf(members);
        }

        public Optional<ClusterMember> member(long id) {
            return members.stream().filter(member -> member.id() == id).findAny();
        }

        /** The text that etcd prints in its error messages. */
        @Override
        public String toString() {
            return members.stream()
                    .map(RemoteCluster::text)
                    .collect(Collectors.joining(
                            " ", "{ClusterID:" + Long.toHexString(clusterId) + " Members:[", "] RemovedMemberIDs:[]}"));
        }

        private static String text(ClusterMember member) {
            return "&{ID:" + member.hexId()
                    + " RaftAttributes:{PeerURLs:" + list(member.peerUrls()) + " IsLearner:" + member.isLearner()
                    + "} Attributes:{Name:" + member.name() + " ClientURLs:" + list(member.clientUrls()) + "}}";
        }

        private static String list(List<String> texts) {
            return "[" + String.join(" ", texts) + "]";
        }
    }

    /** Another member's hash of its data. Hashes are only comparable if the compact revisions are equal. */
    public record PeerHashResponse(long hash, long compactRevision, long revision) {
        static PeerHashResponse read(JsonElement body) {
            JsonObject json = body.getAsJsonObject();
            long revision = json.has("header") ? number(json.get("header").getAsJsonObject(), "revision") : 0;
            return new PeerHashResponse(number(json, "hash"), number(json, "compact_revision"), revision);
        }

        private static long number(JsonObject json, String name) {
            return json.has(name) ? json.get(name).getAsLong() : 0;
        }
    }
}
