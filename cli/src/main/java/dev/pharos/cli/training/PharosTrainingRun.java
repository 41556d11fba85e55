package dev.pharos.cli.training;

import com.google.protobuf.ByteString;
import dev.pharos.cli.pharos.PharosProgram;
import dev.pharos.wire.proto.etcdserverpb.KVGrpc;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import dev.pharos.wire.proto.etcdserverpb.ResponseHeader;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import dev.pharos.wire.proto.etcdserverpb.TxnResponse;
import dev.pharos.wire.proto.mvccpb.KeyValue;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.util.List;

/**
 * Runs common commands against a stub server with one instance, so that the JVM can record the loaded classes in an
 * archive (CDS) for faster starts. The launcher runs it once.
 */
public final class PharosTrainingRun {
    private PharosTrainingRun() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        TrainingServer.run(
                arguments,
                new StubRegistry(),
                endpoint -> List.of(
                        List.of("services", "list", endpoint),
                        List.of("services", "list", endpoint, "a", "-o", "json"),
                        List.of("services", "list", endpoint, "a"),
                        List.of("services", "show", endpoint, "a", "1"),
                        List.of("services", "drain", endpoint, "a", "1"),
                        List.of("services", "--help"),
                        List.of("services", "list", "--none")),
                (processContext, words) -> new PharosProgram(processContext).run(words));
    }

    private static final class StubRegistry extends KVGrpc.KVImplBase {
        private static final ResponseHeader HEADER =
                ResponseHeader.newBuilder().setRevision(1).build();
        private static final KeyValue INSTANCE = KeyValue.newBuilder()
                .setKey(ByteString.copyFromUtf8("discovery/a/instances/1"))
                .setValue(ByteString.copyFromUtf8("{\"host\":\"a\",\"ports\":{\"http\":80}}"))
                .setModRevision(1)
                .build();

        @Override
        public void range(RangeRequest request, StreamObserver<RangeResponse> response) {
            RangeResponse.Builder found = RangeResponse.newBuilder().setHeader(HEADER);
            if (!request.getRangeEnd().isEmpty()) {
                found.addKvs(INSTANCE).setCount(1);
            }
            response.onNext(found.build());
            response.onCompleted();
        }

        @Override
        public void txn(TxnRequest request, StreamObserver<TxnResponse> response) {
            response.onNext(TxnResponse.newBuilder()
                    .setHeader(HEADER)
                    .setSucceeded(true)
                    .build());
            response.onCompleted();
        }
    }
}
