package dev.pharos.server.hostile;

import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("nightly")
class PeerAttackTest extends AttackTest {
    @ParameterizedTest
    @EnumSource(PeerAttack.class)
    void non_members_on_the_peer_port_do_not_affect_other_clients(PeerAttack attack)
            throws IOException, InterruptedException {
        withstand(attack);
    }
}
