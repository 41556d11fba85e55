package dev.pharos.samples.shop;

import com.google.gson.Gson;
import com.google.gson.reflect.TypeToken;
import com.google.protobuf.StringValue;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerServiceDefinition;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/** The gRPC method of {@code stock}. An application would generate this from a {@code .proto} file. */
public final class StockService {
    private static final String NAME = "samples.Stock";

    private static final MethodDescriptor<StringValue, StringValue> FIND =
            MethodDescriptor.<StringValue, StringValue>newBuilder()
                    .setType(MethodType.UNARY)
                    .setFullMethodName(NAME + "/Find")
                    .setRequestMarshaller(ProtoUtils.marshaller(StringValue.getDefaultInstance()))
                    .setResponseMarshaller(ProtoUtils.marshaller(StringValue.getDefaultInstance()))
                    .build();

    /**
     * Retries are safe, because the method is idempotent: if an instance dies during a call, gRPC calls another one.
     */
    public static final Map<String, ?> RETRY_CONFIG = new Gson().fromJson("""
            {"methodConfig": [{
              "name": [{"service": "samples.Stock"}],
              "retryPolicy": {
                "maxAttempts": 4,
                "initialBackoff": "0.01s",
                "maxBackoff": "0.1s",
                "backoffMultiplier": 2,
                "retryableStatusCodes": ["UNAVAILABLE"]
              }
            }]}
            """, new TypeToken<Map<String, ?>>() {});

    private StockService() {}

    static String find(Channel stock, String article) {
        return find(stock, article, CallOptions.DEFAULT);
    }

    public static String find(Channel stock, String article, CallOptions others) {
        CallOptions options = others.withDeadlineAfter(30, TimeUnit.SECONDS);
        return ClientCalls.blockingUnaryCall(stock, FIND, options, StringValue.of(article))
                .getValue();
    }

    static ServerServiceDefinition create(UnaryOperator<String> find) {
        return ServerServiceDefinition.builder(NAME)
                .addMethod(FIND, ServerCalls.asyncUnaryCall((article, response) -> {
                    response.onNext(StringValue.of(find.apply(article.getValue())));
                    response.onCompleted();
                }))
                .build();
    }
}
