package dev.pharos.samples.demo;

import dev.pharos.agent.AgentMain;
import dev.pharos.haproxy.HaproxyTemplateMain;
import dev.pharos.samples.shop.ShopServer;
import dev.pharos.samples.shop.StockServer;
import dev.pharos.server.ServerMain;
import java.io.IOException;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/**
 * Main class of the demo's child processes. It runs one {@link Part}, and exits when the demo has exited, even if the
 * demo was killed: standard input is a pipe that the demo holds open, and the operating system closes it with the
 * process.
 */
final class ChildProcessMain {
    private static final long TIMEOUT_SECONDS = 20;

    private ChildProcessMain() {}

    /** The components that the demo runs as child processes. */
    enum Part {
        MEMBER(ServerMain::main),
        AGENT(AgentMain::main),
        SHOP(ShopServer::main),
        STOCK(StockServer::main),
        HAPROXY(HaproxyTemplateMain::main);

        // The method reference is immutable.
        @SuppressWarnings("ImmutableEnumChecker")
        private final Main main;

        Part(Main main) {
            this.main = main;
        }
    }

    private interface Main {
        void run(String... arguments) throws Exception;
    }

    public static void main(String... arguments) throws Exception {
        daemon("end-with-demo", ChildProcessMain::awaitEndOfDemo);
        Part.valueOf(arguments[0]).main.run(Arrays.copyOfRange(arguments, 1, arguments.length));
    }

    private static void awaitEndOfDemo() {
        try {
            while (System.in.read() >= 0) {
                // The demo never writes to this pipe.
            }
        } catch (IOException broken) {
            // Same as the end of the stream.
        }
        daemon("halt-after-timeout", ChildProcessMain::haltAfterTimeout);
        Runtime.getRuntime().exit(1);
    }

    /** Shutdown hooks may wait for other processes that have ended, too. */
    private static void haltAfterTimeout() {
        try {
            TimeUnit.SECONDS.sleep(TIMEOUT_SECONDS);
        } catch (InterruptedException never) {
            // Nothing interrupts this thread.
        }
        Runtime.getRuntime().halt(1);
    }

    private static void daemon(String name, Runnable work) {
        Thread thread = new Thread(work, name);
        thread.setDaemon(true);
        thread.start();
    }
}
