package dev.pharos.discovery;

import dev.pharos.client.Client;
import dev.pharos.client.ClientBuilder;
import dev.pharos.formats.internal.ApplicationRole.Grant;
import dev.pharos.formats.internal.ApplicationRole.Preset;
import dev.pharos.testkit.resource.ResourceStack;
import dev.pharos.testservers.TestApplications;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Enables authentication on a server, and creates an application that may register and call its own service. */
public final class SecuredRegistry implements AutoCloseable {
    private final ResourceStack resources = new ResourceStack();
    private final TestApplications applications;
    private final String application;
    private final Path credentials;
    private final Client operator;

    /** @param directory receives the credentials files */
    public SecuredRegistry(String endpoint, Path directory, String application) {
        this.application = application;
        applications = resources.push(TestApplications.secure(endpoint)).add(application, Preset.SERVICE, Map.of());
        credentials = TestApplications.credentials(directory, application, endpoint);
        operator = resources.push(Client.builder()
                .credentialsFile(TestApplications.credentials(directory, TestApplications.ROOT, endpoint))
                .build());
    }

    /** Extends the permissions of the application. */
    public void grant(Grant grant, String value) {
        applications.add(application, Preset.SERVICE, Map.of(grant, List.of(value)));
    }

    /** Returns a builder with the credentials file of the application. */
    public ClientBuilder builder() {
        return Client.builder().credentialsFile(credentials);
    }

    /** Returns a new client of the application, which is closed with this object. */
    public Client connect() {
        return resources.push(builder().build());
    }

    /** Returns the client of root, which prepares and inspects the store. */
    public Client operator() {
        return operator;
    }

    @Override
    public void close() {
        resources.close();
    }
}
