package dev.pharos.server.api.grpc;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.server.observation.usage.TrafficMeter;
import dev.pharos.wire.internal.budget.FairBudget;
import dev.pharos.wire.proto.etcdserverpb.KVGrpc;
import io.grpc.ServerServiceDefinition;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class AccessRulesTest {
    @Test
    void a_method_without_a_rule_keeps_the_server_from_starting() {
        var method = KVGrpc.getPutMethod().toBuilder()
                .setFullMethodName("etcdserverpb.KV/New")
                .build();
        var service = ServerServiceDefinition.builder(KVGrpc.SERVICE_NAME)
                .addMethod(method, (call, headers) -> null)
                .build();

        assertThatThrownBy(() -> new AuthInterceptor(
                        List.of(service),
                        null,
                        null,
                        Optional.empty(),
                        new AuthInterceptor.Limits(128, new FairBudget(0)),
                        new TrafficMeter(0, () -> {})))
                .hasMessageContaining("etcdserverpb.KV/New has no access rule");
    }
}
