package dev.pharos.recipes;

import dev.pharos.client.Client;
import dev.pharos.client.ClientBuilder;
import dev.pharos.client.Credentials;
import dev.pharos.formats.internal.ApplicationRole.Grant;
import dev.pharos.formats.internal.ApplicationRole.Preset;
import dev.pharos.testkit.await.Await;
import dev.pharos.testservers.TestApplications;
import dev.pharos.wire.proto.authpb.Permission;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.pharos.wire.value.Bytes;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The application as which the tests use the recipes. */
public final class OrdersApplication {
    private static final String NAME = "orders";

    private final String server;
    private final Path credentials;

    /** Writes the credentials file into the directory. */
    public OrdersApplication(String server, Path directory) {
        this.server = server;
        this.credentials = TestApplications.credentials(directory, NAME, server);
    }

    /** Enables authentication, and creates a service that may also write these prefixes and the key {@code a}. */
    public void create(String... prefixes) {
        try (TestApplications applications = TestApplications.secure(server);
                Client root = connectAsRoot()) {
            applications.add(NAME, Preset.SERVICE, Map.of(Grant.KEYS, List.of(prefixes)));
            // As a prefix, this key would include the keys of all applications.
            Permission.Builder key = Permission.newBuilder()
                    .setPermType(Permission.Type.READWRITE)
                    .setKey(Bytes.fromUtf8("a").toByteString());
            AuthRoleGrantPermissionRequest grant = AuthRoleGrantPermissionRequest.newBuilder()
                    .setName(NAME)
                    .setPerm(key)
                    .build();
            root.rpc().auth().grantPermission(grant, Await.TIMEOUT).join();
        }
    }

    public ClientBuilder builder() {
        return Client.builder().credentialsFile(credentials);
    }

    public Client connect() {
        return builder().build();
    }

    public Client connect(String proxy) {
        return builder().endpoints(List.of(proxy)).build();
    }

    /** Returns a client for what only an operator may do. */
    public Client connectAsRoot() {
        String root = TestApplications.ROOT;
        return Client.builder()
                .endpoints(List.of(server))
                .credentials(new Credentials.UserPassword(root, TestApplications.passwordOf(root)))
                .build();
    }
}
