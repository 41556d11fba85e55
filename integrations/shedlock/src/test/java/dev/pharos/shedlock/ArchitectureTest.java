package dev.pharos.shedlock;

import dev.pharos.testkit.architecture.FrozenApi;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class ArchitectureTest {
    @Test
    void the_public_api_is_compatible_with_the_release() throws IOException {
        FrozenApi.checkJava("dev.pharos.shedlock");
    }
}
