package dev.pharos.client.published;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.selection.Prerequisites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Builds and runs the applications in docs/use/client.md outside of this source tree, with a separate local repository.
 */
@Timeout(600)
@Tag("nightly")
final class ApplicationsTest {
    private static final String VERSION = "0.1.0-SNAPSHOT";

    /** The jar is in the folder {@code target} of its module. */
    private static final Path ROOT = Path.of(System.getProperty("pharos.shaded.jar"))
            .resolve("../../../..")
            .normalize();

    private static final List<String> MODULES = List.of("wire", "client", "recipes", "discovery-client");

    /** The local repository of this machine, which the applications use like a remote one, so nothing is downloaded. */
    private static final String KNOWN =
            Path.of(System.getProperty("pharos.local.repository")).toUri().toString();

    @TempDir
    private static Path folder;

    private static LocalCluster cluster;

    @BeforeAll
    static void start() throws InterruptedException, IOException {
        cluster = LocalCluster.start(folder.resolve("server"));
        install("parent", ROOT.resolve("pom.xml"));
        install("bom", ROOT.resolve("packaging/bom/pom.xml"));
        for (String module : MODULES) {
            Path jar = ROOT.resolve(module + "/target/pharos-" + module + "-" + VERSION + ".jar");
            Files.copy(jar, install(module, ROOT.resolve(module + "/pom.xml")).resolve(jar.getFileName()));
        }
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    /** Installs a POM like {@code mvn install}, and returns the folder of the artifact. */
    private static Path install(String name, Path description) throws IOException {
        String artifact = "pharos-" + name;
        Path place = Files.createDirectories(repository().resolve("dev/pharos/" + artifact + "/" + VERSION));
        Files.copy(description, place.resolve(artifact + "-" + VERSION + ".pom"));
        return place;
    }

    private static Path repository() {
        return folder.resolve("repository");
    }

    /** Returns the first code block of this language in the documentation that contains the text. */
    private static String documented(String language, String text) throws IOException {
        Matcher blocks = Pattern.compile("(?ms)^```" + language + "\\n(.*?)^```$")
                .matcher(Files.readString(ROOT.resolve("docs/use/client.md")));
        return blocks.results()
                .map(block -> block.group(1))
                .filter(block -> block.contains(text))
                .findFirst()
                .orElseThrow();
    }

    private static Path application(String name, String buildFile, String build) throws IOException {
        Path application = Files.createDirectories(folder.resolve(name));
        Files.writeString(application.resolve(buildFile), build);
        Path sources = Files.createDirectories(application.resolve("src/main/java"));
        Files.writeString(sources.resolve("Hello.java"), documented("java", "class Hello"));
        return application;
    }

    private static String run(Path application, String... command) throws IOException, InterruptedException {
        Path output = folder.resolve("output.log");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(application.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        Process process = builder.start();
        if (!process.waitFor(8, TimeUnit.MINUTES)) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly().waitFor();
        }
        return Files.readString(output) + "exit " + process.exitValue();
    }

    @Test
    void the_documented_project_of_maven_builds_and_runs() throws IOException, InterruptedException {
        Path application = application("maven", "pom.xml", documented("xml", "<project"));
        String known = "<id>known</id><url>" + KNOWN + "</url>";
        Path settings = Files.writeString(
                folder.resolve("settings.xml"),
                "<settings><profiles><profile><id>known</id>"
                        + "<repositories><repository>" + known + "</repository></repositories><pluginRepositories>"
                        + "<pluginRepository>" + known + "</pluginRepository></pluginRepositories>"
                        + "</profile></profiles><activeProfiles><activeProfile>known</activeProfile></activeProfiles>"
                        + "</settings>");
        assertThat(run(
                        application,
                        "mvn",
                        "-q",
                        "-B",
                        "-gs",
                        settings.toString(),
                        "-Dmaven.repo.local=" + repository(),
                        "compile",
                        "exec:java",
                        "-Dexec.mainClass=Hello",
                        "-Dexec.args=" + cluster.clientUrl()))
                .contains("wrote a greeting under LockHandle[")
                .endsWith("exit 0");
    }

    @Test
    void the_documented_project_of_gradle_builds_and_runs() throws IOException, InterruptedException {
        String gradle = Prerequisites.program("gradle").toString();
        Path application = application("gradle", "build.gradle", documented("groovy", "plugins"));
        Files.writeString(application.resolve("settings.gradle"), "");
        List<String> command = new ArrayList<>(List.of(gradle, "-q", "--no-daemon", "--console=plain"));
        command.addAll(
                List.of("--gradle-user-home", folder.resolve("gradle-home").toString()));
        command.addAll(List.of("-Dmaven.repo.local=" + repository(), "run", "--args=" + cluster.clientUrl()));
        assertThat(run(application, command.toArray(String[]::new)))
                .contains("wrote a greeting under LockHandle[")
                .endsWith("exit 0");
    }
}
