package dev.pharos.recipes;

import dev.pharos.client.Client;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.resource.ResourceStack;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Base class of tests that each have a server of their own, which they may stop, and an application. */
public abstract class OwnServerTestBase {
    @AutoClose
    protected final ResourceStack resources = new ResourceStack();

    /** The server has its data in the subdirectory {@code data}. */
    @TempDir
    protected Path folder;

    protected LocalCluster cluster;
    protected OrdersApplication orders;
    protected Client client;

    @BeforeEach
    protected final void startServer() throws InterruptedException {
        cluster = resources.push(LocalCluster.start(folder.resolve("data"), "--bcrypt-cost=4"));
        orders = new OrdersApplication(cluster.endpoint(), folder);
        orders.create("a/", "b", "deleted", "effect", "k", "later", "leader", "meanwhile", "none", "q/", "updated");
        client = resources.push(orders.connect());
    }
}
