package dev.pharos.server.blackbox;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.selection.Prerequisites;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the server with Debian's Python clients: {@code python3-etcd3}, and {@code python3-etcd} for v2. */
@Tag("long")
final class PythonClientTest {
    private static final Path PYTHON = Path.of("/usr/bin/python3");

    @ParameterizedTest
    @CsvSource({"etcd3, client.py", "etcd, v2_client.py"})
    void the_python_client_finds_everything_as_it_expects(String module, String name, @TempDir Path folder)
            throws IOException, InterruptedException {
        Prerequisites.program(PYTHON.toString());
        Prerequisites.require(
                Program.run(folder, PYTHON.toString(), "-c", "import " + module).exit() == 0,
                "the package python3-" + module);
        Path script = folder.resolve(name);
        try (InputStream source = getClass().getResourceAsStream("/blackbox/" + name)) {
            Files.copy(Objects.requireNonNull(source), script);
        }
        try (LocalCluster cluster = LocalCluster.start(folder.resolve("data"))) {
            String port = cluster.endpoint().substring(cluster.endpoint().lastIndexOf(':') + 1);
            Program.Result result = Program.run(folder, PYTHON.toString(), script.toString(), port);
            assertThat(result.exit()).as(result.toString()).isZero();
        }
    }
}
