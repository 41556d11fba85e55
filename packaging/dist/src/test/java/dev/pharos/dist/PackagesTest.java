package dev.pharos.dist;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.testkit.selection.Prerequisites;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the scenarios in src/test/resources, each in namespaces of its own: without a network, and without Maven. */
class PackagesTest {
    @TempDir
    private Path folder;

    private void scenario(String name, Map<String, String> variables, Path... arguments) throws Exception {
        Packages.requireNamespaces();
        String script = Files.readString(Packages.SCRIPTS.resolve("functions"))
                + Files.readString(Packages.SCRIPTS.resolve(name));
        ProcessBuilder command = new ProcessBuilder(
                        "unshare",
                        "--mount",
                        "--net",
                        "--pid",
                        "--kill-child",
                        "--mount-proc",
                        "sh",
                        "-xc",
                        script,
                        name)
                .directory(folder.toFile());
        Stream.of(arguments).forEach(argument -> command.command().add(argument.toString()));
        command.environment().clear();
        command.environment().put("PATH", "/usr/sbin:/usr/bin:/sbin:/bin");
        command.environment().putAll(variables);
        Packages.run(command);
    }

    @ParameterizedTest
    @ValueSource(strings = {".tar.gz", ".zip", "-linux-x64.tar.gz"})
    void an_archive_runs_where_it_is_unpacked(String suffix) throws Exception {
        scenario("archive", Map.of("JAVA_HOME", System.getProperty("java.home")), Packages.file(suffix));
    }

    @Test
    @Timeout(600)
    void a_package_runs_on_an_older_processor_than_it_was_built_on() throws Exception {
        Prerequisites.program("qemu-x86_64");
        scenario("old-processor", Map.of(), Packages.file("-linux-x64.tar.gz"));
    }

    @ParameterizedTest
    @CsvSource({"-amd64.deb, dpkg", "-x86_64.rpm, rpm"})
    void a_package_keeps_data_and_options_when_it_is_installed_again(String suffix, String tool) throws Exception {
        Prerequisites.program(tool);
        scenario("package", Map.of(), Packages.file(suffix));
    }

    @Test
    void the_image_is_small_and_runs_without_root_in_a_read_only_file_system() throws Exception {
        Object config = Packages.unpackImage(folder);

        assertThat(Files.size(Packages.file("-image.tar"))).isLessThan(150_000_000);
        assertThat(Packages.at(config, "User")).isEqualTo("1001:1001");
        assertThat(Packages.at(config, "Entrypoint")).isEqualTo(List.of("/entrypoint"));
        scenario(
                "image",
                Map.of("IMAGE_PATH", Packages.searchPath(config)),
                Packages.SCRIPTS.resolve("container"),
                folder.resolve("root"));
    }
}
