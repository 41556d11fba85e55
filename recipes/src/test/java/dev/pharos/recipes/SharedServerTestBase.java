package dev.pharos.recipes;

import dev.pharos.client.Client;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Txn;
import dev.pharos.testkit.resource.ResourceStack;
import dev.pharos.testservers.TestServer;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.io.TempDir;

/** Base class of tests with an application that has no keys yet, for {@link dev.pharos.testservers.EveryServer}. */
public abstract class SharedServerTestBase {
    private static final Set<TestServer> SECURED =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    @TempDir
    private static Path folder;

    @AutoClose
    protected final ResourceStack resources = new ResourceStack();

    protected final TestServer server;
    protected final OrdersApplication orders;
    protected final Client root;
    protected final Client client;

    /** Connects as an application that may write these prefixes in addition to its own keys. */
    protected SharedServerTestBase(TestServer server, String... prefixes) {
        this.server = server;
        this.orders = new OrdersApplication(server.endpoint(), folder);
        if (SECURED.add(server)) {
            orders.create(prefixes);
        }
        this.root = resources.push(orders.connectAsRoot());
        this.client = resources.push(orders.connect());
        // The quota of the application is a key too, and must remain.
        Txn cleanup = Txn.of(Delete.prefix("apps/"), Delete.key("a"));
        for (String prefix : prefixes) {
            cleanup = cleanup.then(Delete.prefix(prefix));
        }
        client.authenticate().join();
        root.kv().commit(cleanup);
    }
}
