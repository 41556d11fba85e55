package dev.pharos.agent;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.client.Client;
import dev.pharos.client.Credentials;
import dev.pharos.formats.internal.ApplicationRole.Grant;
import dev.pharos.formats.internal.ApplicationRole.Preset;
import dev.pharos.testkit.jvm.TestJvm;
import dev.pharos.testkit.port.FreePort;
import dev.pharos.testkit.selection.Prerequisites;
import dev.pharos.testservers.TestApplications;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.TextParseException;
import org.xbill.DNS.Type;

/** The folders and ports of an agent, which can be started in this JVM or as a process, and a client of both ports. */
record TestAgent(Path folder, int dnsPort, int httpPort, int etcdPort) {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    static TestAgent in(Path folder) throws IOException {
        Files.createDirectories(folder.resolve("services.d"));
        return new TestAgent(folder, FreePort.nextWithUdp(), FreePort.next(), FreePort.next());
    }

    /** Secures a cluster, and adds an application for agents. Returns the flag with its credentials. */
    static String addApplication(Path folder, String endpoint, String name, Map<Grant, List<String>> grants) {
        try (TestApplications applications = TestApplications.secure(endpoint)) {
            applications.add(name, Preset.AGENT, grants);
        }
        return "--credentials=" + TestApplications.credentials(folder, name, endpoint);
    }

    /** Returns a client of root. */
    static Client operator(String... endpoints) {
        String root = TestApplications.ROOT;
        return Client.builder()
                .endpoints(List.of(endpoints))
                .credentials(new Credentials.UserPassword(root, TestApplications.passwordOf(root)))
                .build();
    }

    static InetSocketAddress loopback(int port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    private List<String> arguments(String endpoint, String... flags) {
        return Stream.concat(
                        Stream.of(
                                "--endpoints=" + endpoint,
                                "--listen-addr=" + etcdPort,
                                "--dns-addr=" + dnsPort,
                                "--http-addr=" + httpPort,
                                "--data-dir=" + folder.resolve("data"),
                                "--services-dir=" + folder.resolve("services.d"),
                                "--advertise-host=127.0.0.1",
                                "--node=box"),
                        Stream.of(flags))
                .toList();
    }

    AgentLifecycle start(String endpoint, String... flags) throws IOException {
        return AgentCommand.parse(arguments(endpoint, flags))
                .<AgentCommand>getCommand()
                .start();
    }

    Process startProcess(String endpoint, String... flags) throws IOException {
        List<String> command = TestJvm.program(AgentMain.class.getName(), "-Xmx192m", "-XX:+ExitOnOutOfMemoryError");
        command.addAll(arguments(endpoint, flags));
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("log").toFile())
                .start();
    }

    /** Replaces a definition at once, as a careful operator does. */
    void define(String fileName, String text) throws IOException {
        Files.move(
                Files.writeString(folder.resolve("new"), text),
                folder.resolve("services.d").resolve(fileName),
                StandardCopyOption.ATOMIC_MOVE);
    }

    /** Returns a client that uses EDNS, and asks again over TCP after a truncated answer. */
    SimpleResolver resolver() {
        SimpleResolver resolver = new SimpleResolver(loopback(dnsPort));
        resolver.setTimeout(TIMEOUT);
        return resolver;
    }

    static Message question(String name, int type) throws TextParseException {
        return Message.newQuery(Record.newRecord(Name.fromString(name, Name.root), type, DClass.IN));
    }

    Message ask(String name, int type) throws IOException {
        return resolver().send(question(name, type));
    }

    /** Returns the extended errors of the answer for a name. */
    String explain(String name) throws IOException {
        return ask(name, Type.A).getOPT().getOptions().stream()
                .map(Object::toString)
                .collect(Collectors.joining());
    }

    /** Returns the data of the answers, sorted; or the response code if there are none. */
    List<String> lookUp(String name, int type) throws IOException {
        Message response = ask(name, type);
        List<String> answers = texts(response, Section.ANSWER);
        return answers.isEmpty() ? List.of(Rcode.string(response.getRcode())) : answers;
    }

    static List<String> texts(Message response, int section) {
        return response.getSection(section).stream()
                .filter(record -> record.getType() != Type.OPT)
                .map(Record::rdataToString)
                .sorted()
                .toList();
    }

    void awaitAnswer(String name, int type, String... expected) {
        await(() -> assertThat(lookUp(name, type)).containsExactly(expected));
    }

    HttpResponse<String> call(String method, String path, String body, String... headers)
            throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + httpPort + path))
                .method(method, BodyPublishers.ofString(body));
        return HTTP.send((headers.length > 0 ? request.headers(headers) : request).build(), BodyHandlers.ofString());
    }

    /** Repeats an assertion until it holds. */
    static void await(ThrowingCallable assertion) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            try {
                assertion.call();
                return;
            } catch (Throwable notYet) {
                if (System.nanoTime() - deadline > 0) {
                    throw new AssertionError("still so after " + TIMEOUT + ": " + notYet.getMessage(), notYet);
                }
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
            }
        }
    }

    /** Runs a program to its end, and returns its output. */
    static String run(String... command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        process.waitFor();
        return output;
    }

    /** Starts Consul 1.7, on a node with the same name as the agent's. */
    static Process startConsul(Path folder, int dnsPort, int httpPort) throws IOException {
        return new ProcessBuilder(
                        Prerequisites.program("consul").toString(),
                        "agent",
                        "-dev",
                        "-node=box",
                        "-bind=127.0.0.1",
                        "-dns-port=" + dnsPort,
                        "-http-port=" + httpPort,
                        "-grpc-port=-1",
                        "-server-port=" + FreePort.next(),
                        "-serf-lan-port=" + FreePort.nextWithUdp(),
                        "-serf-wan-port=-1",
                        "-hcl=disable_update_check=true")
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("consul.log").toFile())
                .start();
    }
}
