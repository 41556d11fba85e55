package dev.pharos.samples.shop;

import java.util.concurrent.CountDownLatch;

/** Runs an application until it gets SIGTERM or Ctrl-C, and then closes its resources in order. */
final class GracefulShutdown {
    private GracefulShutdown() {}

    /** Blocks until the process is asked to stop. The resources are closed one after the other. */
    static void closeOnExit(AutoCloseable... resources) throws InterruptedException {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            for (AutoCloseable resource : resources) {
                close(resource);
            }
        }));
        new CountDownLatch(1).await();
    }

    private static void close(AutoCloseable resource) {
        try {
            resource.close();
        } catch (Exception failure) {
            // The other resources must be closed, too.
            System.err.println(resource + " could not be closed: " + failure);
        }
    }
}
