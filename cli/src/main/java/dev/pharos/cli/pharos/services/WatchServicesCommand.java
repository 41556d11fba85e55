package dev.pharos.cli.pharos.services;

import com.google.gson.JsonObject;
import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.discovery.catalog.CatalogUpdate;
import dev.pharos.discovery.catalog.SelfPreservationOptions;
import dev.pharos.discovery.catalog.ServiceCatalog;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.process.ShutdownSignals;
import dev.pharos.runtime.text.TerminalText;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;

/** {@code watch}: prints changes of services as programs that follow them see them. */
public final class WatchServicesCommand implements Command {
    private static final long POLL_MILLIS = 100;
    private static final int QUEUE_CAPACITY = 64;
    /** A working registry confirms the state every few seconds. */
    private static final Duration STALE_AFTER = Duration.ofSeconds(15);

    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax("watch", "[SERVICE]", "Shows all instances, and then each change");
    }

    @Override
    public void run(RunningCommand command) throws InterruptedException {
        List<String> positional = ServicesContext.positional(command, 0, 1);
        try (ServicesContext context = ServicesContext.open(command)) {
            String prefix = positional.isEmpty()
                    ? context.keys().rootPrefix()
                    : ExitException.checkingArguments(() -> context.keys().servicePrefix(positional.get(0)));
            // The catalog would wait out a wrong address, password or grant. One read reports them.
            context.client().kv().withTimeout(context.timeout()).get(prefix);
            ShutdownSignals signals = command.signals();
            try (ServiceCatalog catalog = ServiceCatalog.open(
                    context.client(),
                    context.keys(),
                    prefix,
                    ServiceCatalog.Options.of(SelfPreservationOptions.defaults()))) {
                follow(catalog, context, command, signals);
            }
        }
    }

    private static void follow(
            ServiceCatalog catalog, ServicesContext context, RunningCommand command, ShutdownSignals signals)
            throws InterruptedException {
        BlockingQueue<CatalogUpdate> updates = new ArrayBlockingQueue<>(QUEUE_CAPACITY);
        catalog.addListener(update -> enqueue(update, updates));
        boolean isStale = false;
        while (!signals.isReceived()) {
            CatalogUpdate update = updates.poll(POLL_MILLIS, TimeUnit.MILLISECONDS);
            if (update != null) {
                InstanceChange.of(update).forEach(change -> print(change.text(), change.json(), context));
                SettingsChange.of(update).forEach(change -> print(change.text(), change.json(), context));
            }
            if (isStale != catalog.age().compareTo(STALE_AFTER) > 0) {
                isStale = !isStale;
                command.printDiagnostic(
                        isStale
                                ? "the registry does not respond; changes are not shown"
                                : "the registry responds again");
            }
        }
    }

    /** Blocks the listener while the queue is full, which delays only this watch. */
    private static void enqueue(CatalogUpdate update, BlockingQueue<CatalogUpdate> updates) {
        try {
            updates.put(update);
        } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
        }
    }

    private static void print(String text, JsonObject object, ServicesContext context) {
        Instant now = Instant.now().truncatedTo(ChronoUnit.MILLIS);
        object.addProperty("time", now.toString());
        LocalTime time = LocalTime.ofInstant(now, ZoneId.systemDefault()).truncatedTo(ChronoUnit.SECONDS);
        context.print(
                () -> DateTimeFormatter.ISO_LOCAL_TIME.format(time) + "  " + TerminalText.line(text) + "\n",
                () -> object);
    }
}
