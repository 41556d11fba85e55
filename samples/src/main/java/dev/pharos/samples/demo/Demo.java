package dev.pharos.samples.demo;

import dev.pharos.discovery.DiscoveryClient;
import dev.pharos.samples.TemporaryDirectory;
import dev.pharos.samples.demo.ChildProcessMain.Part;
import dev.pharos.samples.shop.ShopClient;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.logging.LogManager;

/** Main class of {@code pharos demo}. Exits with 0 if no call has failed, and otherwise with 1. */
public final class Demo {
    private static final int USAGE_ERROR = 2;

    private Demo() {}

    public static void main(String... arguments) {
        if (List.of(arguments).contains("--help")) {
            System.out.println(DemoOptions.USAGE + "\n\n" + DemoOptions.HELP);
            return;
        }
        DemoOptions options = parse(arguments);
        if (options.hasHaproxy() && HaproxyFrontend.installed().isEmpty()) {
            System.err.println(
                    "pharos demo: haproxy was not found in PATH or /usr/sbin; install it, or omit --haproxy");
            System.exit(USAGE_ERROR);
        }
        // Log messages of clients about killed servers would disturb the page.
        LogManager.getLogManager().reset();
        CountDownLatch cleanedUp = new CountDownLatch(1);
        onCtrlC(Thread.currentThread(), cleanedUp);
        boolean isSuccessful = false;
        try {
            isSuccessful = (options.hasSites() ? new SitesScenario().play(options.rounds()) : run(options)) == 0;
        } catch (DemoFailedException failure) {
            System.err.println("pharos demo: " + failure.getMessage());
        } finally {
            cleanedUp.countDown();
        }
        System.exit(isSuccessful ? 0 : 1);
    }

    private static DemoOptions parse(String... arguments) {
        try {
            return DemoOptions.parse(arguments);
        } catch (IllegalArgumentException invalid) {
            System.err.println(DemoOptions.USAGE);
            System.exit(USAGE_ERROR);
            throw invalid;
        }
    }

    /** Interrupts the scenario, and waits until all child processes have ended. */
    private static void onCtrlC(Thread mainThread, CountDownLatch cleanedUp) {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            mainThread.interrupt();
            try {
                cleanedUp.await();
            } catch (InterruptedException interruption) {
                // The process ends immediately.
            }
        }));
    }

    /** Returns the number of failed calls. */
    private static long run(DemoOptions options) {
        EventLog log = new EventLog(options.isLive() ? line -> {} : System.out::println);
        try (TemporaryDirectory directory = TemporaryDirectory.create("pharos-demo");
                ClusterProcesses cluster = new ClusterProcesses(directory.path(), "m1", "m2", "m3");
                DiscoveryClient discovery = DiscoveryClient.connect(cluster.endpoints());
                ServiceProcesses shop =
                        new ServiceProcesses(discovery.service("shop"), "shop-", Part.SHOP, cluster, directory.path());
                ServiceProcesses stock = new ServiceProcesses(
                        discovery.service("stock"), "stock-", Part.STOCK, cluster, directory.path());
                Frontend frontend = createFrontend(options, cluster, discovery, directory.path());
                TerminalScreen screen = new TerminalScreen()) {
            DemoComponents components = new DemoComponents(cluster, shop, stock, frontend, log);
            if (options.isLive()) {
                screen.show(new StatusPage(components)::text);
            }
            try {
                new Scenario(components, options.pause()).play(options.rounds());
            } catch (InterruptedException ctrlC) {
                // The demo ends as after the last round.
            }
            frontend.client().close();
            screen.freeze();
            frontend.lines().forEach(System.out::println);
            System.out.println(frontend.client());
            return frontend.client().failures();
        }
    }

    private static Frontend createFrontend(
            DemoOptions options, ClusterProcesses cluster, DiscoveryClient discovery, Path directory) {
        return options.hasHaproxy()
                ? HaproxyFrontend.start(cluster, discovery, directory)
                : new Frontend.DirectFrontend(ShopClient.discovering(discovery));
    }
}
