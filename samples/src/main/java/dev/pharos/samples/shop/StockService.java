package dev.pharos.samples.shop;

import com.google.protobuf.StringValue;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerServiceDefinition;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/** The gRPC method of {@code stock}. An application would generate this from a {@code .proto} file. */
public final class StockService {
    private static final String NAME = "samples.Stock";

    private static final MethodDescriptor<StringValue, StringValue> FIND =
            MethodDescriptor.<StringValue, StringValue>newBuilder()
                    .setType(MethodType.UNARY)
                    // Corresponds to idempotency_level = NO_SIDE_EFFECTS, so a failed call is repeated elsewhere.
                    .setSafe(true)
                    .setFullMethodName(NAME + "/Find")
                    .setRequestMarshaller(ProtoUtils.marshaller(StringValue.getDefaultInstance()))
                    .setResponseMarshaller(ProtoUtils.marshaller(StringValue.getDefaultInstance()))
                    .build();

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
