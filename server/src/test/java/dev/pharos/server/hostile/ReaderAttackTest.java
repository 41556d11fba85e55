package dev.pharos.server.hostile;

import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("nightly")
class ReaderAttackTest extends AttackTest {
    @ParameterizedTest
    @EnumSource(ReaderAttack.class)
    void clients_that_do_not_read_do_not_affect_other_clients(ReaderAttack attack)
            throws IOException, InterruptedException {
        withstand(attack);
    }
}
