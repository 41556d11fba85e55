package dev.pharos.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.pharos.cli.golden.ProgramResult;
import dev.pharos.client.Client;
import dev.pharos.client.Credentials;
import dev.pharos.client.rpc.AuthRpc;
import dev.pharos.formats.internal.ApplicationKeys;
import dev.pharos.formats.internal.ApplicationRole;
import dev.pharos.formats.internal.ApplicationRole.Grant;
import dev.pharos.formats.internal.ApplicationRole.Preset;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.server.embedded.LocalServer;
import dev.pharos.wire.proto.etcdserverpb.AuthEnableRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleAddRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthUserAddRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthUserGrantRoleRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A cluster in this JVM, with the commands of {@code pharos} and the clients of its users. */
final class OperatedCluster implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    final LocalCluster cluster;
    private final Path folder;
    private final Map<String, String> passwords = new ConcurrentHashMap<>();
    private final List<Client> clients = new ArrayList<>();

    OperatedCluster(Path folder, int members, String... flags) throws InterruptedException {
        this.folder = folder;
        this.cluster = LocalCluster.start(
                folder,
                members,
                Stream.concat(Stream.of("--bcrypt-cost=4"), Stream.of(flags)).toArray(String[]::new));
    }

    OperatedCluster withUsers() throws Exception {
        AuthRpc auth = connect("", 1).rpc().auth();
        auth.addUser(
                        AuthUserAddRequest.newBuilder()
                                .setName("root")
                                .setPassword("root-secret")
                                .build(),
                        TIMEOUT)
                .get();
        auth.grantRole(
                        AuthUserGrantRoleRequest.newBuilder()
                                .setUser("root")
                                .setRole("root")
                                .build(),
                        TIMEOUT)
                .get();
        auth.enable(AuthEnableRequest.getDefaultInstance(), TIMEOUT).get();
        passwords.put("root", "root-secret");
        return this;
    }

    /** Adds the user of a service, which may also write some prefixes. */
    void addUser(String name, String... prefixes) {
        AuthRpc auth =
                connect(passwords.containsKey("root") ? "root" : "", 1).rpc().auth();
        passwords.put(name, name + "-secret");
        auth.addRole(AuthRoleAddRequest.newBuilder().setName(name).build(), TIMEOUT)
                .join();
        ApplicationRole role = new ApplicationRole(new ApplicationKeys(name), List.of()).add(Preset.SERVICE);
        Stream.of(prefixes).forEach(prefix -> role.add(Grant.KEYS, prefix));
        role.permissions()
                .forEach(permission -> auth.grantPermission(
                                AuthRoleGrantPermissionRequest.newBuilder()
                                        .setName(name)
                                        .setPerm(permission)
                                        .build(),
                                TIMEOUT)
                        .join());
        auth.addUser(
                        AuthUserAddRequest.newBuilder()
                                .setName(name)
                                .setPassword(passwords.get(name))
                                .build(),
                        TIMEOUT)
                .join();
        auth.grantRole(
                        AuthUserGrantRoleRequest.newBuilder()
                                .setUser(name)
                                .setRole(name)
                                .build(),
                        TIMEOUT)
                .join();
    }

    Path credentials(String application) {
        return folder.resolve(application + ".credentials");
    }

    /** Creates an application, and returns its credentials file. */
    Path addApplication(String name, String flags) throws InterruptedException {
        succeed(("apps add " + name + " --out " + credentials(name) + " " + flags).strip());
        return credentials(name);
    }

    /** @param number from 1 on, as in the members' names */
    LocalServer member(int number) {
        return cluster.member(number - 1);
    }

    /** Returns a client of one member, which is closed with the cluster. */
    Client connect(String user, int member) {
        var builder =
                Client.builder().endpoints(List.of(member(member).endpoint())).connectTimeout(TIMEOUT);
        if (!user.isEmpty()) {
            builder.credentials(new Credentials.UserPassword(user, passwords.get(user)));
        }
        clients.add(builder.build());
        return clients.get(clients.size() - 1);
    }

    ProgramResult runAs(String user, String words) throws InterruptedException {
        Map<String, String> environment = new HashMap<>();
        environment.put(
                "ETCDCTL_ENDPOINTS",
                cluster.members().stream().map(LocalServer::endpoint).collect(Collectors.joining(",")));
        environment.put("HOME", folder.toString());
        if (passwords.containsKey(user)) {
            environment.put("ETCDCTL_USER", user + ":" + passwords.get(user));
        }
        return ServicesCommandsTest.pharos(environment, words.split(" "));
    }

    ProgramResult run(String words) throws InterruptedException {
        return runAs("root", words);
    }

    String succeed(String words) throws InterruptedException {
        ProgramResult result = run(words);
        assertThat(result.status()).as(result.out() + result.err()).isZero();
        return result.out();
    }

    JsonObject json(String words) throws InterruptedException {
        ProgramResult result = run(words + " -o json");
        assertThat(result.out()).as(result.err()).startsWith("{");
        return JsonParser.parseString(result.out()).getAsJsonObject();
    }

    /** Returns the objects of an array by one of their fields. */
    static Map<String, JsonObject> index(JsonObject json, String array, String field) {
        return json.getAsJsonArray(array).asList().stream()
                .map(JsonElement::getAsJsonObject)
                .collect(Collectors.toMap(row -> row.get(field).getAsString(), row -> row, (first, later) -> first));
    }

    /** Returns what {@code pharos doctor} finds, by code. */
    Map<String, JsonObject> problems() throws InterruptedException {
        return index(json("doctor"), "problems", "code");
    }

    @Override
    public void close() {
        clients.forEach(Client::close);
        cluster.close();
    }
}
