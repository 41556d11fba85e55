package dev.pharos.benchmarks.fleet;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import dev.pharos.benchmarks.load.LoadException;
import dev.pharos.benchmarks.load.MinimalGrpcClient;
import dev.pharos.formats.internal.ApplicationKeys;
import dev.pharos.formats.registry.DiscoveryJsonCodec;
import dev.pharos.formats.registry.DiscoveryKeys;
import dev.pharos.formats.registry.InstanceStatus;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.wire.internal.CallHeaders;
import dev.pharos.wire.proto.etcdserverpb.Compare;
import dev.pharos.wire.proto.etcdserverpb.KVGrpc;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrantRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrantResponse;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrpc;
import dev.pharos.wire.proto.etcdserverpb.LeaseKeepAliveRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseKeepAliveResponse;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import dev.pharos.wire.proto.etcdserverpb.RequestOp;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import dev.pharos.wire.proto.etcdserverpb.WatchGrpc;
import dev.pharos.wire.proto.etcdserverpb.WatchRequest;
import dev.pharos.wire.proto.etcdserverpb.WatchResponse;
import dev.pharos.wire.proto.mvccpb.Event;
import dev.pharos.wire.proto.pharospb.AcknowledgeRequest;
import dev.pharos.wire.proto.pharospb.Answer;
import dev.pharos.wire.proto.pharospb.AnswerBatch;
import dev.pharos.wire.proto.pharospb.CallBatch;
import dev.pharos.wire.proto.pharospb.CallsGrpc;
import dev.pharos.wire.proto.pharospb.ConsumersGrpc;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import io.grpc.MethodDescriptor;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends what a program with a {@code DiscoveryClient} sends, at a fraction of its cost: it keeps its instances
 * registered with one lease, watches their keys, follows some services, and acknowledges their drains. Unlike the real
 * client, it opens a new connection whenever a stream ends. Owned by the thread of the loop.
 */
final class Program {

    private static final Map<String, String> NEEDS_LEADER = Map.of(CallHeaders.HAS_LEADER.name(), "true");

    private static final Map<String, String> WATCH_HEADERS =
            Map.of(CallHeaders.HAS_LEADER.name(), "true", CallHeaders.CONFIRMATIONS.name(), "true");

    private static final String DRAINING = InstanceStatus.DRAINING.text();

    private static final long MAX_BACKOFF_MILLIS = 1000;

    private static final long RENEWAL_TICK_MILLIS = 50;

    private final Fleet fleet;

    private final List<Watch> watches = new ArrayList<>();

    private final List<Instance> instances = new ArrayList<>();

    private final long id = ThreadLocalRandom.current().nextLong();

    private int member;

    private @Nullable Connection connection;

    private long backoffMillis = RENEWAL_TICK_MILLIS;

    private long lease;

    private boolean hasJoined;

    /** A watch of an own key, or of a service with the prefix of its acknowledgements. */
    private static final class Watch {
        final KeyRange keys;
        final @Nullable ByteString ackPrefix;
        long nextRevision;
        long acknowledged;

        Watch(KeyRange keys, @Nullable ByteString ackPrefix) {
            this.keys = keys;
            this.ackPrefix = ackPrefix;
        }
    }

    private static final class Instance {
        final ByteString key;
        ServiceInstance value;
        long writtenLease;

        Instance(ByteString key, ServiceInstance value) {
            this.key = key;
            this.value = value;
        }
    }

    Program(Fleet fleet, int member, List<ServiceInstance> own, List<String> followed) {
        this.fleet = fleet;
        this.member = member;
        DiscoveryKeys keys = DiscoveryKeys.defaults();
        for (ServiceInstance instance : own) {
            Bytes key = Bytes.fromUtf8(keys.key(instance.service(), DiscoveryKeys.KeyType.INSTANCE, instance.id()));
            instances.add(new Instance(key.toByteString(), instance));
            watches.add(new Watch(KeyRange.single(key), null));
        }
        ApplicationKeys application = new ApplicationKeys(ApplicationKeys.DEFAULT_NAME);
        followed.forEach(service -> watches.add(new Watch(
                KeyRange.prefix(Bytes.fromUtf8(keys.servicePrefix(service))),
                ByteString.copyFromUtf8(application.ackPrefix(keys, service)))));
    }

    void start() {
        connection = new Connection();
        connection.start();
        renewPeriodically(ThreadLocalRandom.current().nextLong(fleet.ttl().toMillis() / 3));
    }

    private void renewPeriodically(long delayMillis) {
        fleet.loop().schedule(delayMillis, () -> {
            renewPeriodically(fleet.ttl().toMillis() / 3);
            if (connection != null) {
                connection.renew();
            }
        });
    }

    /** Changes the weight of the first instance, and returns its key. */
    ByteString change() {
        Instance instance = instances.get(0);
        instance.value = instance.value.withWeight(instance.value.weight() + 1);
        requireNonNull(connection).write(instance);
        return instance.key;
    }

    private static <M> M parse(Parser<M> parser, ByteBuffer bytes) {
        try {
            return parser.parseFrom(bytes);
        } catch (InvalidProtocolBufferException malformed) {
            throw new LoadException("a response is malformed", malformed);
        }
    }

    /** A connection to a member, with the four streams of the real client. */
    private final class Connection {

        private final MinimalGrpcClient grpc = new MinimalGrpcClient(fleet.loop(), fleet.member(member));

        private final Map<MethodDescriptor<?, ?>, MinimalGrpcClient.Call> streams = new HashMap<>();

        private final Map<Long, Consumer<ByteBuffer>> calls = new HashMap<>();

        /** In the order of their IDs on this stream. */
        private final List<Watch> created = new ArrayList<>();

        private boolean isServing;

        private long lastCall;

        private int liveWatches;

        private boolean isRenewing;

        private boolean isReporting;

        private boolean hasUnreported;

        /** After a failure, the real client first checks that the member serves. */
        void start() {
            if (hasJoined) {
                alone(
                        RangeRequest.newBuilder()
                                .setKey(ByteString.copyFromUtf8("health"))
                                .setCountOnly(true),
                        found -> serve());
            } else {
                serve();
            }
        }

        private void serve() {
            isServing = true;
            if (lease == 0) {
                grant();
            } else {
                renew();
                onLease();
            }
            watches.forEach(this::watch);
            if (hasJoined) {
                // The real client checks that the cluster wasn't restored without its keys.
                instances.forEach(instance -> call(
                        KVGrpc.getRangeMethod(),
                        RangeRequest.newBuilder().setKey(instance.key).setKeysOnly(true),
                        found -> {}));
            }
        }

        private void fail() {
            if (connection == this) {
                connection = null;
                grpc.close();
                member++;
                backoffMillis = Math.min(MAX_BACKOFF_MILLIS, 2 * backoffMillis);
                fleet.loop().schedule(ThreadLocalRandom.current().nextLong(backoffMillis) + 1, () -> {
                    connection = new Connection();
                    connection.start();
                });
            }
        }

        private <A> void send(
                MethodDescriptor<?, A> method,
                Map<String, String> headers,
                Message.Builder request,
                Consumer<ByteBuffer> onResponse) {
            streams.computeIfAbsent(method, first -> grpc.open(method, headers, onResponse, this::fail))
                    .send(request.build().toByteArray());
        }

        private void alone(RangeRequest.Builder request, Consumer<ByteBuffer> onResponse) {
            boolean[] isAnswered = {false};
            Consumer<ByteBuffer> onAnswer = response -> {
                isAnswered[0] = true;
                onResponse.accept(response);
            };
            grpc.open(KVGrpc.getRangeMethod(), NEEDS_LEADER, onAnswer, () -> {
                        if (!isAnswered[0]) {
                            fail();
                        }
                    })
                    .send(request.build().toByteArray());
        }

        private void call(MethodDescriptor<?, ?> method, Message.Builder request, Consumer<ByteBuffer> onResponse) {
            calls.put(++lastCall, onResponse);
            CallBatch.Builder batch = CallBatch.newBuilder();
            batch.addCallsBuilder()
                    .setId(lastCall)
                    .setMethod(method.getFullMethodName())
                    .setRequest(request.build().toByteString())
                    .setRequireLeader(true);
            send(CallsGrpc.getMultiplexMethod(), Map.of(), batch, this::onAnswers);
        }

        private void onAnswers(ByteBuffer bytes) {
            for (Answer answer : parse(AnswerBatch.parser(), bytes).getAnswersList()) {
                if (answer.getCode() != 0 || answer.getDeclined()) {
                    fleet.countTrouble("a call has failed: " + answer.getMessage());
                    fail();
                    return;
                }
                requireNonNull(calls.remove(answer.getId()))
                        .accept(answer.getResponse().asReadOnlyByteBuffer());
            }
        }

        void grant() {
            call(
                    LeaseGrpc.getLeaseGrantMethod(),
                    LeaseGrantRequest.newBuilder().setTTL(fleet.ttl().toSeconds()),
                    bytes -> {
                        lease = parse(LeaseGrantResponse.parser(), bytes).getID();
                        onLease();
                    });
        }

        private void onLease() {
            instances.stream()
                    .filter(instance -> instance.writtenLease != lease)
                    .forEach(this::write);
            report();
        }

        void renew() {
            if (isServing && lease != 0 && !isRenewing) {
                isRenewing = true;
                send(
                        LeaseGrpc.getLeaseKeepAliveMethod(),
                        NEEDS_LEADER,
                        LeaseKeepAliveRequest.newBuilder().setID(lease),
                        this::onRenewed);
            }
        }

        private void onRenewed(ByteBuffer bytes) {
            LeaseKeepAliveResponse response = parse(LeaseKeepAliveResponse.parser(), bytes);
            isRenewing = false;
            backoffMillis = RENEWAL_TICK_MILLIS;
            if (response.getID() == lease && response.getTTL() <= 0) {
                fleet.countTrouble("a lease has expired, so the program registers again");
                lease = 0;
                grant();
            }
        }

        void write(Instance instance) {
            long used = lease;
            RequestOp.Builder put = RequestOp.newBuilder();
            put.getRequestPutBuilder()
                    .setKey(instance.key)
                    .setValue(DiscoveryJsonCodec.encode(instance.value).toByteString())
                    .setLease(used);
            TxnRequest.Builder txn = TxnRequest.newBuilder().addSuccess(put);
            txn.addCompareBuilder()
                    .setKey(instance.key)
                    .setTarget(Compare.CompareTarget.CREATE)
                    .setCreateRevision(0);
            txn.addFailureBuilder()
                    .getRequestTxnBuilder()
                    .addSuccess(put)
                    .addCompareBuilder()
                    .setKey(instance.key)
                    .setTarget(Compare.CompareTarget.LEASE)
                    .setResult(Compare.CompareResult.NOT_EQUAL)
                    .setLease(0);
            call(KVGrpc.getTxnMethod(), txn, written -> {
                instance.writtenLease = used;
                checkJoined();
            });
        }

        private void checkJoined() {
            if (!hasJoined
                    && liveWatches == watches.size()
                    && instances.stream().allMatch(each -> each.writtenLease != 0)) {
                hasJoined = true;
                fleet.onJoined();
            }
        }

        /** Reads the keys first, unless the watch is resumed. */
        private void watch(Watch watch) {
            ByteString key = watch.keys.key().toByteString();
            ByteString end = watch.keys.rangeEnd().toByteString();
            if (watch.nextRevision == 0) {
                RangeRequest.Builder read =
                        RangeRequest.newBuilder().setKey(key).setRangeEnd(end);
                Consumer<ByteBuffer> then = bytes -> {
                    watch.nextRevision =
                            parse(RangeResponse.parser(), bytes).getHeader().getRevision() + 1;
                    watch(watch);
                };
                if (end.isEmpty()) {
                    call(KVGrpc.getRangeMethod(), read, then);
                } else {
                    alone(read, then);
                }
                return;
            }
            WatchRequest.Builder request = WatchRequest.newBuilder();
            request.getCreateRequestBuilder()
                    .setKey(key)
                    .setRangeEnd(end)
                    .setStartRevision(watch.nextRevision)
                    .setProgressNotify(true)
                    .setFragment(true);
            created.add(watch);
            send(
                    WatchGrpc.getWatchMethod(),
                    WATCH_HEADERS,
                    request,
                    bytes -> onWatchResponse(parse(WatchResponse.parser(), bytes)));
        }

        private void onWatchResponse(WatchResponse response) {
            if (response.getCanceled()) {
                fleet.countTrouble("a watch has failed: " + response.getCancelReason());
                fail();
            } else if (response.getCreated()) {
                liveWatches++;
                checkJoined();
            } else if (response.getWatchId() < 0) {
                created.subList(0, liveWatches)
                        .forEach(watch ->
                                watch.nextRevision = response.getHeader().getRevision() + 1);
            } else {
                response.getEventsList().forEach(event -> onEvent(created.get((int) response.getWatchId()), event));
                if (hasUnreported) {
                    report();
                }
            }
        }

        private void onEvent(Watch watch, Event event) {
            watch.nextRevision = event.getKv().getModRevision() + 1;
            if (watch.ackPrefix != null) {
                fleet.onEvent(event.getKv().getKey());
                if (event.getKv().getValue().toStringUtf8().contains(DRAINING)) {
                    watch.acknowledged = event.getKv().getModRevision();
                    hasUnreported = true;
                }
            } else if (event.getType() == Event.EventType.DELETE) {
                fleet.countTrouble("the registry has lost an instance");
            }
        }

        private void report() {
            hasUnreported = isReporting || lease == 0;
            if (!hasUnreported) {
                AcknowledgeRequest.Builder request =
                        AcknowledgeRequest.newBuilder().setConsumer(id).setLease(lease);
                watches.stream()
                        .filter(watch -> watch.ackPrefix != null)
                        .forEach(watch -> request.addPositionsBuilder()
                                .setPrefix(watch.ackPrefix)
                                .setRevision(watch.acknowledged));
                isReporting = true;
                send(ConsumersGrpc.getAcknowledgeMethod(), NEEDS_LEADER, request, accepted -> {
                    isReporting = false;
                    if (hasUnreported) {
                        report();
                    }
                });
            }
        }
    }
}
