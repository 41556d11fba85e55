package dev.pharos.kvstore.apply;

import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Gives each test the state machine of a new cluster with one member. */
abstract class MachineFixture {
    MachineUnderTest machine;

    @BeforeEach
    final void found(@TempDir Path home) {
        machine = MachineUnderTest.founded(home);
    }

    @AfterEach
    final void close() {
        machine.close();
    }
}
