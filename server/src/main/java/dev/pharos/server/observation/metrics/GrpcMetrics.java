package dev.pharos.server.observation.metrics;

import dev.pharos.server.config.ServerOptions.HttpOptions.MetricsDetail;
import dev.pharos.server.observation.metrics.Histogram.Buckets;
import dev.pharos.wire.internal.GoStatusText;
import dev.pharos.wire.internal.Rpc;
import dev.pharos.wire.proto.etcdserverpb.KVGrpc;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrpc;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerStreamTracer;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * gRPC server metrics: calls, messages and bytes. As a factory of stream tracers it also sees the calls that an
 * interceptor rejects, and costs one small object per call. For methods that aren't registered with {@link #track},
 * only bytes are counted.
 */
public final class GrpcMetrics extends ServerStreamTracer.Factory {
    private static final Buckets SECONDS = Buckets.of(.005, .01, .025, .05, .1, .25, .5, 1, 2.5, 5, 10);

    /** How gRPC ends the calls of a client that has gone away. They count as cancelled, as etcd's alerts expect. */
    private static final Set<String> CONNECTION_LOST =
            Set.of("connection terminated for unknown reason", "io exception", "channel closed");

    private final LabelledMetric<Counter> started;
    private final LabelledMetric<Counter> handled;
    private final LabelledMetric<Counter> received;
    private final LabelledMetric<Counter> sent;
    private final @Nullable LabelledMetric<Histogram> handling;
    private final Counter receivedBytes;
    private final Counter sentBytes;
    private final ClientVersionCounter unaryRequests;
    private final ClientVersionCounter streamRequests;
    private final RequestLatencies latencies = new RequestLatencies();
    private final ServerStreamTracer bytesOnly = new ByteTracer();
    private final ConcurrentHashMap<String, Method> methods = new ConcurrentHashMap<>();

    private volatile SlowCalls slowCalls = new SlowCalls(Long.MAX_VALUE, call -> {});

    private record SlowCalls(long nanos, Consumer<SlowCall> listener) {}

    /**
     * A unary call that exceeded the threshold for slow calls, measured from its headers to the end of its response.
     *
     * @param method full name, as {@code service/method}
     * @param remote address of the client, if the transport knows it
     */
    public record SlowCall(
            String method, long nanos, long requestBytes, long responseBytes, Optional<SocketAddress> remote) {}

    GrpcMetrics(MetricRegistry registry, MetricsDetail detail) {
        String[] method = {"grpc_type", "grpc_service", "grpc_method"};
        started = registry.counters("grpc_server_started_total", "Calls started.", method);
        handled = registry.counters(
                "grpc_server_handled_total",
                "Calls completed, by status code.",
                "grpc_type",
                "grpc_service",
                "grpc_method",
                "grpc_code");
        received = registry.counters("grpc_server_msg_received_total", "Messages received.", method);
        sent = registry.counters("grpc_server_msg_sent_total", "Messages sent.", method);
        handling = detail == MetricsDetail.EXTENSIVE
                ? registry.histograms("grpc_server_handling_seconds", "Duration of calls.", SECONDS, method)
                : null;
        receivedBytes =
                registry.counter("etcd_network_client_grpc_received_bytes_total", "Bytes received from clients.");
        sentBytes = registry.counter("etcd_network_client_grpc_sent_bytes_total", "Bytes sent to clients.");
        LabelledMetric<Counter> requests = registry.counters(
                "etcd_server_client_requests_total",
                "Requests, by API version of the client.",
                "type",
                "client_api_version");
        unaryRequests = new ClientVersionCounter(requests, "unary");
        streamRequests = new ClientVersionCounter(requests, "stream");
    }

    /**
     * Reports unary calls that take longer than the threshold. The listener runs on the thread of the call and must not
     * block.
     */
    public void onSlowCall(Duration threshold, Consumer<SlowCall> listener) {
        slowCalls = new SlowCalls(threshold.toNanos(), listener);
    }

    /** The durations of the unary calls for keys and leases. Calls such as those for locks wait on purpose. */
    public RequestLatencies latencies() {
        return latencies;
    }

    /** Starts to count the methods of these services. Their series appear immediately, with the value 0. */
    public void track(Collection<ServiceDescriptor> services) {
        for (ServiceDescriptor service : services) {
            for (MethodDescriptor<?, ?> method : service.getMethods()) {
                methods.computeIfAbsent(method.getFullMethodName(), name -> new Method(method));
            }
        }
    }

    @Override
    public ServerStreamTracer newServerStreamTracer(String fullMethodName, Metadata headers) {
        Method method = methods.get(fullMethodName);
        if (method == null) {
            // The calls that a stream carries count their own bytes.
            return fullMethodName.equals(Rpc.MULTIPLEX.fullName()) ? new ServerStreamTracer() {} : bytesOnly;
        }
        method.started.increment();
        method.requests.count(headers);
        return method.isUnary ? new UnaryTracer(method) : new CallTracer(method);
    }

    private static String label(MethodType type) {
        return switch (type) {
            case UNARY -> "unary";
            case CLIENT_STREAMING -> "client_stream";
            case SERVER_STREAMING -> "server_stream";
            case BIDI_STREAMING -> "bidi_stream";
            case UNKNOWN -> "unknown";
        };
    }

    /** The series of one method. */
    private final class Method {
        private final Counter started;
        private final Counter received;
        private final Counter sent;

        /** By {@link Status.Code#value}. */
        private final Counter[] handled;

        private final @Nullable Histogram handling;
        private final ClientVersionCounter requests;
        private final String fullName;
        private final boolean isUnary;
        private final boolean isForKeysOrLeases;

        /** Waits for locks and the checks of {@code pharos doctor} are long by their nature. */
        private final boolean isWait;

        Method(MethodDescriptor<?, ?> descriptor) {
            String type = label(descriptor.getType());
            String service = descriptor.getServiceName() == null ? "" : descriptor.getServiceName();
            String name = descriptor.getBareMethodName() == null ? "" : descriptor.getBareMethodName();
            LabelledMetric<Histogram> times = GrpcMetrics.this.handling;
            started = GrpcMetrics.this.started.with(type, service, name);
            received = GrpcMetrics.this.received.with(type, service, name);
            sent = GrpcMetrics.this.sent.with(type, service, name);
            handling = times == null ? null : times.with(type, service, name);
            handled = new Counter[Status.Code.values().length];
            for (Status.Code code : Status.Code.values()) {
                handled[code.value()] = GrpcMetrics.this.handled.with(type, service, name, GoStatusText.nameOf(code));
            }
            fullName = descriptor.getFullMethodName();
            isUnary = descriptor.getType() == MethodType.UNARY;
            isForKeysOrLeases = service.equals(KVGrpc.SERVICE_NAME) || service.equals(LeaseGrpc.SERVICE_NAME);
            isWait = Rpc.named(fullName).filter(rpc -> rpc.has(Rpc.Trait.WAITS)).isPresent();
            requests = isUnary ? unaryRequests : streamRequests;
        }
    }

    /** Counts the bytes of messages as etcd does, without framing and headers. Stateless. */
    private class ByteTracer extends ServerStreamTracer {
        @Override
        public void inboundUncompressedSize(long bytes) {
            receivedBytes.add(bytes);
        }

        @Override
        public void outboundUncompressedSize(long bytes) {
            sentBytes.add(bytes);
        }
    }

    /** Traces one call. Called by the threads of its stream. */
    private class CallTracer extends ByteTracer {
        final Method method;
        private final long startNanos = System.nanoTime();

        CallTracer(Method method) {
            this.method = method;
        }

        @Override
        public void inboundMessage(int number) {
            method.received.increment();
        }

        @Override
        public void outboundMessage(int number) {
            method.sent.increment();
        }

        @Override
        public void streamClosed(Status status) {
            Status.Code code = CONNECTION_LOST.contains(String.valueOf(status.getDescription()))
                    ? Status.Code.CANCELLED
                    : status.getCode();
            method.handled[code.value()].increment();
            long nanos = System.nanoTime() - startNanos;
            Histogram handling = method.handling;
            if (handling != null) {
                handling.observeNanosAsSeconds(nanos);
            }
            onEnd(nanos);
        }

        void onEnd(long nanos) {}
    }

    /** Traces one unary call, which has one message in each direction. */
    private final class UnaryTracer extends CallTracer {
        private long requestBytes;
        private long responseBytes;
        private @Nullable Attributes attributes;

        UnaryTracer(Method method) {
            super(method);
        }

        @Override
        public void serverCallStarted(ServerCallInfo<?, ?> call) {
            attributes = call.getAttributes();
        }

        @Override
        public void inboundUncompressedSize(long bytes) {
            super.inboundUncompressedSize(bytes);
            requestBytes += bytes;
        }

        @Override
        public void outboundUncompressedSize(long bytes) {
            super.outboundUncompressedSize(bytes);
            responseBytes += bytes;
        }

        @Override
        void onEnd(long nanos) {
            if (method.isForKeysOrLeases) {
                latencies.record(nanos);
            }
            SlowCalls slow = slowCalls;
            if (nanos > slow.nanos() && !method.isWait) {
                slow.listener().accept(new SlowCall(method.fullName, nanos, requestBytes, responseBytes, remote()));
            }
        }

        private Optional<SocketAddress> remote() {
            Attributes known = attributes;
            return known == null ? Optional.empty() : Optional.ofNullable(known.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
        }
    }

    /**
     * Counts requests of one type by the API version that the client sends. To bound the number of series, implausible
     * versions, and all versions after the first hundred, are counted as {@code unknown}. Thread-safe.
     */
    static final class ClientVersionCounter {
        static final int MAX_VERSIONS = 100;

        private static final Metadata.Key<String> VERSION =
                Metadata.Key.of("client-api-version", Metadata.ASCII_STRING_MARSHALLER);
        private static final Pattern PLAUSIBLE = Pattern.compile("[\\x20-\\x7e]{1,32}");

        private final String type;
        private final LabelledMetric<Counter> counters;
        private final Counter unknown;

        /** May exceed the limit slightly when several threads add a version at the same time. */
        private final ConcurrentHashMap<String, Counter> byVersion = new ConcurrentHashMap<>();

        ClientVersionCounter(LabelledMetric<Counter> counters, String type) {
            this.type = type;
            this.counters = counters;
            this.unknown = counters.with(type, "unknown");
        }

        void count(Metadata headers) {
            counter(headers.get(VERSION)).increment();
        }

        private Counter counter(@Nullable String version) {
            if (version == null) {
                return unknown;
            }
            Counter counter = byVersion.get(version);
            return counter == null ? add(version) : counter;
        }

        private Counter add(String version) {
            if (byVersion.size() >= MAX_VERSIONS || !PLAUSIBLE.matcher(version).matches()) {
                return unknown;
            }
            return byVersion.computeIfAbsent(version, text -> counters.with(type, text));
        }
    }

    /** Counts requests by their duration, finely enough for the percentiles of the console's charts. Thread-safe. */
    public static final class RequestLatencies {
        private static final int BUCKET_BITS = 2;
        private static final int BUCKETS_PER_DOUBLING = 1 << BUCKET_BITS;

        /** About a minute; longer requests count as this long. */
        private static final long MAX_NANOS = (1L << 36) - 1;

        private final LongAdder[] counts =
                Stream.generate(LongAdder::new).limit(bucketOf(MAX_NANOS) + 1L).toArray(LongAdder[]::new);

        /** The requests of a period, with the median and the 99th percentile of their durations; 0 without requests. */
        public record Period(long requests, long medianNanos, long p99Nanos) {}

        void record(long nanos) {
            counts[bucketOf(Math.max(BUCKETS_PER_DOUBLING, Math.min(MAX_NANOS, nanos)))].increment();
        }

        private static int bucketOf(long nanos) {
            int shift = Long.SIZE - 1 - Long.numberOfLeadingZeros(nanos) - BUCKET_BITS;
            return shift * BUCKETS_PER_DOUBLING + (int) (nanos >> shift) - BUCKETS_PER_DOUBLING;
        }

        /** Returns the requests since the last call. */
        public Period endPeriod() {
            long[] period =
                    Arrays.stream(counts).mapToLong(LongAdder::sumThenReset).toArray();
            long requests = Arrays.stream(period).sum();
            return requests == 0
                    ? new Period(0, 0, 0)
                    : new Period(requests, percentile(period, requests * 0.5), percentile(period, requests * 0.99));
        }

        /** Returns the middle of the bucket with this rank, which is at most an eighth off. */
        private static long percentile(long[] period, double rank) {
            int bucket = 0;
            for (long seen = period[0]; seen < rank; seen += period[bucket]) {
                bucket++;
            }
            long width = 1L << (bucket / BUCKETS_PER_DOUBLING);
            return (BUCKETS_PER_DOUBLING + bucket % BUCKETS_PER_DOUBLING) * width + width / 2;
        }
    }
}
