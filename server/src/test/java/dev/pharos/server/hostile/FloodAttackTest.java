package dev.pharos.server.hostile;

import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("nightly")
class FloodAttackTest extends AttackTest {
    @ParameterizedTest
    @EnumSource(FloodAttack.class)
    void floods_of_frames_do_not_affect_other_clients(FloodAttack attack) throws IOException, InterruptedException {
        withstand(attack);
    }
}
