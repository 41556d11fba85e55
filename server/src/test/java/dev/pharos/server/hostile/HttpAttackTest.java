package dev.pharos.server.hostile;

import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("nightly")
class HttpAttackTest extends AttackTest {
    @ParameterizedTest
    @EnumSource(HttpAttack.class)
    void clients_that_misuse_http_do_not_affect_other_clients(HttpAttack attack)
            throws IOException, InterruptedException {
        withstand(attack);
    }
}
