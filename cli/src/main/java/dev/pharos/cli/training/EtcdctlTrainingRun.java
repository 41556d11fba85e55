package dev.pharos.cli.training;

import com.sun.net.httpserver.HttpServer;
import dev.pharos.cli.etcd.Etcdctl;
import dev.pharos.cli.frame.CommonFlags;
import dev.pharos.wire.proto.etcdserverpb.DeleteRangeRequest;
import dev.pharos.wire.proto.etcdserverpb.DeleteRangeResponse;
import dev.pharos.wire.proto.etcdserverpb.KVGrpc;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import dev.pharos.wire.proto.etcdserverpb.PutResponse;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import dev.pharos.wire.proto.etcdserverpb.ResponseHeader;
import dev.pharos.wire.proto.mvccpb.KeyValue;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/**
 * Runs common commands against a stub server, so that the JVM can record the loaded classes in an archive (CDS) for
 * faster starts. The launcher runs it once.
 */
public final class EtcdctlTrainingRun {
    /** Fits all requests of the v2 commands that are trained. */
    private static final String V2_RESPONSE = """
            {"action":"set","node":{"key":"/key","value":"value","modifiedIndex":1},"members":[{"id":"1","name":"m"}]}
            """;

    private EtcdctlTrainingRun() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        TrainingServer.run(
                arguments,
                new StubKvService(),
                endpoint -> List.of(
                        List.of("version"),
                        List.of("put", endpoint, "key", "value"),
                        List.of("get", endpoint, "key"),
                        List.of("get", endpoint, "key", "--prefix", "-w", "json"),
                        List.of("get", endpoint, "key", "-w", "fields"),
                        List.of("del", endpoint, "key"),
                        List.of("get", "--help"),
                        List.of("get", "--none")),
                (processContext, words) -> new Etcdctl(processContext).run(words));
        trainV2();
    }

    private static void trainV2() throws IOException, InterruptedException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                exchange.getRequestBody().readAllBytes();
                byte[] body = V2_RESPONSE.getBytes(StandardCharsets.UTF_8);
                exchange.sendResponseHeaders(HttpURLConnection.HTTP_OK, body.length);
                exchange.getResponseBody().write(body);
            }
        });
        server.start();
        Map<String, String> environment = Map.of(
                CommonFlags.API_VARIABLE,
                "2",
                CommonFlags.variable("endpoints"),
                "127.0.0.1:" + server.getAddress().getPort());
        try {
            for (String line : List.of("set key value", "-o json get key", "ls", "watch key", "member list")) {
                new Etcdctl(TrainingServer.processContext(environment)).run(List.of(line.split(" ", -1)));
            }
        } finally {
            server.stop(0);
        }
    }

    private static final class StubKvService extends KVGrpc.KVImplBase {
        private static final ResponseHeader HEADER =
                ResponseHeader.newBuilder().setRevision(1).build();

        @Override
        public void put(PutRequest request, StreamObserver<PutResponse> response) {
            response.onNext(PutResponse.newBuilder().setHeader(HEADER).build());
            response.onCompleted();
        }

        @Override
        public void range(RangeRequest request, StreamObserver<RangeResponse> response) {
            response.onNext(RangeResponse.newBuilder()
                    .setHeader(HEADER)
                    .addKvs(KeyValue.newBuilder().setKey(request.getKey()).setValue(request.getKey()))
                    .setCount(1)
                    .build());
            response.onCompleted();
        }

        @Override
        public void deleteRange(DeleteRangeRequest request, StreamObserver<DeleteRangeResponse> response) {
            response.onNext(DeleteRangeResponse.newBuilder()
                    .setHeader(HEADER)
                    .setDeleted(1)
                    .build());
            response.onCompleted();
        }
    }
}
