package dev.pharos.recipes;

import dev.pharos.client.Client;
import dev.pharos.client.kv.Delete;
import dev.pharos.testkit.resource.ResourceStack;
import dev.pharos.testservers.TestServer;
import dev.pharos.wire.value.KeyRange;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;

/** Base class of tests with a client and an empty store, for {@link dev.pharos.testservers.EveryServer}. */
public abstract class SharedServerTestBase {
    @AutoClose
    protected final ResourceStack resources = new ResourceStack();

    protected final TestServer server;
    protected final Client client;

    protected SharedServerTestBase(TestServer server) {
        this.server = server;
        this.client = resources.push(Client.connect(server.endpoint()));
    }

    @BeforeEach
    protected final void deleteAllKeys() {
        client.kv().delete(Delete.range(KeyRange.all()));
    }
}
