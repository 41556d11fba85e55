package dev.pharos.server.hostile;

import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("nightly")
class GrpcAttackTest extends AttackTest {
    @ParameterizedTest
    @EnumSource(GrpcAttack.class)
    void clients_that_misuse_grpc_do_not_affect_other_clients(GrpcAttack attack)
            throws IOException, InterruptedException {
        withstand(attack);
    }
}
