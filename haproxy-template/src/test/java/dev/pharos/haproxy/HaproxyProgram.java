package dev.pharos.haproxy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.haproxy.rig.RealHaproxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

/** The installed HAProxy. Tests that need it are skipped if there is none. */
public final class HaproxyProgram {
    private HaproxyProgram() {}

    /** Returns the path of HAProxy; skips the test if it isn't installed. */
    public static String path() {
        return RealHaproxy.program().toString();
    }

    /** Validates a configuration. Fails with HAProxy's output if there is an error or a warning. */
    public static void check(Path config) throws Exception {
        Process check = new ProcessBuilder(List.of(path(), "-c", "-f", config.toString()))
                .redirectErrorStream(true)
                .start();
        String words = new String(check.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(check.waitFor()).as(words).isZero();
        assertThat(words).doesNotContain("WARNING");
    }
}
