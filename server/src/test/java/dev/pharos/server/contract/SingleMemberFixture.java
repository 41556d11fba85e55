package dev.pharos.server.contract;

import dev.pharos.server.blackbox.MemoryFolder;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Gives each test a new server with a short election timeout. */
abstract class SingleMemberFixture {
    SingleMember member;

    @BeforeEach
    final void startMember(@TempDir(factory = MemoryFolder.class) Path folder) throws InterruptedException {
        member = SingleMember.quick(folder);
    }

    @AfterEach
    final void stopMember() {
        member.close();
    }
}
