package dev.pharos.spring.samples;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.selection.Prerequisites;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Builds the projects of the documentation outside of this source tree, with a separate local repository. */
@Timeout(600)
@Tag("nightly")
final class DocumentedProjectsTest {
    private static final String VERSION = "1.0.0-RC2";

    private static final String QUICK_JVM = "-DargLine=-XX:TieredStopAtLevel=1";
    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();

    private static final Map<String, String> MODULES = Map.of(
            "pharos-wire", "common/wire",
            "pharos-formats", "common/formats",
            "pharos-client", "client",
            "pharos-recipes", "recipes",
            "pharos-discovery-client", "discovery-client",
            "pharos-test-server", "packaging/test-server",
            "pharos-client-shaded", "packaging/client-shaded",
            "spring-boot-starter-pharos", "integrations/spring",
            "spring-boot3-starter-pharos", "packaging/spring-boot3");

    private static final String BOOT_PROJECT = """
            <project>
              <modelVersion>4.0.0</modelVersion>
              <parent>
                <groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-parent</artifactId>
                <version>%s</version><relativePath/>
              </parent>
              <groupId>org.example</groupId><artifactId>orders</artifactId><version>1</version>
              <dependencyManagement><dependencies><dependency>
                <groupId>org.springframework.cloud</groupId><artifactId>spring-cloud-dependencies</artifactId>
                <version>%s</version><type>pom</type><scope>import</scope>
              </dependency></dependencies></dependencyManagement>
              <dependencies>
                <dependency>
                  <groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-web</artifactId>
                </dependency>
                <dependency>
                  <groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-test</artifactId>
                  <scope>test</scope>
                </dependency>
                %s
              </dependencies>
            </project>
            """;

    private static final String BOOT_IMPORTS = """
            package orders;
            import static org.assertj.core.api.Assertions.assertThat;
            import dev.pharos.test.*;
            import org.junit.jupiter.api.*;
            import org.springframework.beans.factory.annotation.*;
            import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
            import org.springframework.cloud.client.discovery.*;
            """;

    private static final String PLAIN_IMPORTS = """
            import static org.junit.jupiter.api.Assertions.*;
            import dev.pharos.client.*;
            import dev.pharos.test.*;
            import org.junit.jupiter.api.*;
            import org.junit.jupiter.api.extension.*;
            """;

    private static final Path KNOWN = Path.of(System.getProperty("pharos.local.repository"));

    @TempDir
    private static Path folder;

    private static LocalCluster cluster;

    @BeforeAll
    static void start() throws InterruptedException, IOException {
        cluster = LocalCluster.start(folder.resolve("server"));
        // Other artifacts come from this machine's repository, so that they are downloaded only once.
        Files.createDirectories(repository().resolve("dev/pharos"));
        try (Stream<Path> groups = Files.list(KNOWN)) {
            for (Path group : groups.filter(each -> !each.endsWith("dev")).toList()) {
                Files.createSymbolicLink(repository().resolve(group.getFileName()), group);
            }
        }
        install("pharos-parent", ROOT.resolve("pom.xml"));
        install("pharos-bom", ROOT.resolve("packaging/bom/pom.xml"));
        for (var module : MODULES.entrySet()) {
            Path target = ROOT.resolve(module.getValue()).resolve("target");
            Path jar = target.resolve(module.getKey() + "-" + VERSION + ".jar");
            Path reduced = target.resolve("reduced-pom.xml");
            Path place = install(module.getKey(), Files.exists(reduced) ? reduced : target.resolveSibling("pom.xml"));
            Files.createSymbolicLink(place.resolve(jar.getFileName()), jar);
        }
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    /** Installs a POM like {@code mvn install}, and returns the folder of the artifact. */
    private static Path install(String artifact, Path description) throws IOException {
        Path place = Files.createDirectories(repository().resolve("dev/pharos/" + artifact + "/" + VERSION));
        Files.copy(description, place.resolve(artifact + "-" + VERSION + ".pom"));
        return place;
    }

    private static Path repository() {
        return folder.resolve("repository");
    }

    /** Returns the first code block of this language in the documentation that contains the text. */
    private static String documented(String page, String language, String text) throws IOException {
        Matcher blocks = Pattern.compile("(?ms)^```" + language + "\\n(.*?)^```$")
                .matcher(Files.readString(ROOT.resolve("docs/use/" + page)));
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
        Files.writeString(sources.resolve("Hello.java"), documented("client.md", "java", "class Hello"));
        return application;
    }

    private static String run(Path application, String... command) throws IOException, InterruptedException {
        Path output = folder.resolve("output.log");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(application.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().put("MAVEN_OPTS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC");
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        Process process = builder.start();
        if (!process.waitFor(8, TimeUnit.MINUTES)) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly().waitFor();
        }
        return Files.readString(output) + "exit " + process.exitValue();
    }

    private static String maven(Path project, String... goals) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("mvn", "-B", "-ntp", "-Dmaven.repo.local=" + repository()));
        command.addAll(List.of(goals));
        String output = run(project, command.toArray(String[]::new));
        assertThat(output).endsWith("exit 0");
        return output;
    }

    private static void write(Path file, String content) throws IOException {
        Files.createDirectories(file.getParent());
        Files.writeString(file, content);
    }

    /** Adds the test server before all other dependencies, where it would win each conflict of versions. */
    private static void addTestServerAndTest(Path project, String dependency) throws IOException, InterruptedException {
        String list = "org.apache.maven.plugins:maven-dependency-plugin:3.8.1:list";
        maven(project, list, "-DincludeScope=runtime", "-Dsort", "-DoutputFile=without");
        String pom = Files.readString(project.resolve("pom.xml"));
        int first = pom.lastIndexOf("<dependencies>") + "<dependencies>".length();
        write(project.resolve("pom.xml"), pom.substring(0, first) + dependency + pom.substring(first));

        assertThat(maven(project, "test", list, "-DincludeScope=runtime", "-Dsort", "-DoutputFile=with", QUICK_JVM))
                .contains("Tests run: 1, Failures: 0, Errors: 0, Skipped: 0");
        assertThat(Files.readString(project.resolve("with")))
                .isEqualTo(Files.readString(project.resolve("without")))
                .contains("dev.pharos")
                .doesNotContain("proto-google-common-protos");
    }

    @Test
    void the_documented_project_of_maven_runs_and_has_tests_with_a_server() throws IOException, InterruptedException {
        Path project = application("maven", "pom.xml", documented("client.md", "xml", "<project"));
        assertThat(maven(
                        project,
                        "compile",
                        "exec:java",
                        "-Dexec.mainClass=Hello",
                        "-Dexec.args=" + cluster.clientUrl()))
                .contains("wrote a greeting under LockHandle[");

        write(
                project.resolve("src/test/java/OrdersTest.java"),
                PLAIN_IMPORTS + documented("local-cluster.md", "java", "class OrdersTest"));
        String pom = Files.readString(project.resolve("pom.xml"));
        write(
                project.resolve("pom.xml"),
                pom.replace("</project>", documented("local-cluster.md", "xml", "<build>") + "</project>"));
        addTestServerAndTest(project, documented("local-cluster.md", "xml", "pharos-test-server"));
    }

    @Test
    void spring_boot_3_has_tests_with_a_server() throws IOException, InterruptedException {
        String starter = documented("spring.md", "xml", "spring-boot-starter-pharos");
        testSpringBoot("3.5.16", "2025.0.0", starter.replace("boot-starter", "boot3-starter"));
    }

    @Test
    void spring_boot_4_has_tests_with_a_server() throws IOException, InterruptedException {
        testSpringBoot("4.2.1", "2026.0.1", documented("spring.md", "xml", "spring-boot-starter-pharos"));
    }

    @Test
    void spring_boot_works_with_the_shaded_client() throws IOException, InterruptedException {
        Path project = testSpringBoot("4.0.10", "2025.1.5", documented("spring.md", "xml", "pharos-client-shaded"));
        assertThat(project.resolve("with")).content().doesNotContain("io.grpc", "protobuf");
    }

    private static Path testSpringBoot(String boot, String cloud, String starter)
            throws IOException, InterruptedException {
        Path project = folder.resolve(boot);
        write(project.resolve("pom.xml"), BOOT_PROJECT.formatted(boot, cloud, starter));
        write(project.resolve("src/main/resources/application.yml"), documented("spring.md", "yaml", "name: orders"));
        write(
                project.resolve("src/main/java/orders/Orders.java"),
                "package orders; @org.springframework.boot.autoconfigure.SpringBootApplication class Orders {}");
        write(
                project.resolve("src/test/java/orders/OrdersTest.java"),
                BOOT_IMPORTS + documented("spring.md", "java", "@PharosTest"));
        addTestServerAndTest(project, documented("spring.md", "xml", "pharos-test-server"));
        return project;
    }

    @Test
    void the_examples_of_the_migration_guide_compile() throws IOException {
        StringBuilder source = new StringBuilder();
        for (String name : List.of(
                "java.time",
                "java.util.concurrent",
                "java.util.concurrent.locks",
                "dev.pharos.app",
                "dev.pharos.client",
                "dev.pharos.shedlock",
                "dev.pharos.recipes.election",
                "dev.pharos.recipes.lock",
                "dev.pharos.recipes.session",
                "org.apache.curator.framework",
                "org.apache.curator.framework.recipes.locks",
                "org.redisson.api",
                "com.hazelcast.core",
                "com.hazelcast.cp.lock",
                "net.javacrumbs.shedlock.core",
                "net.javacrumbs.shedlock.provider.jdbc")) {
            source.append("import " + name + ".*;\n");
        }
        source.append("""
                abstract class Guide {
                    CuratorFramework curator; RedissonClient redisson; HazelcastInstance hazelcast;
                    javax.sql.DataSource dataSource; Client client; Session session; Pharos pharos;
                    abstract void work();
                    abstract void save(long token);
                """);
        Pattern.compile("(?ms)^```java\n(.*?)^```$")
                .matcher(Files.readString(ROOT.resolve("docs/use/migrate-locks.md")))
                .results()
                .forEach(block ->
                        source.append("void at" + block.start() + "() throws Exception {" + block.group(1) + "}\n"));
        Path file = Files.writeString(folder.resolve("Guide.java"), source + "}");
        ByteArrayOutputStream errors = new ByteArrayOutputStream();

        int status = ToolProvider.getSystemJavaCompiler().run(null, null, errors, "-proc:none", file.toString());

        assertThat(status).as(errors.toString(StandardCharsets.UTF_8)).isZero();
        assertThat(source).contains("new InterProcessMutex", "new PharosLockProvider");
    }

    @Test
    void the_documented_project_of_gradle_builds_and_runs() throws IOException, InterruptedException {
        String gradle = Prerequisites.program("gradle").toString();
        Path application = application("gradle", "build.gradle", documented("client.md", "groovy", "plugins"));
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
