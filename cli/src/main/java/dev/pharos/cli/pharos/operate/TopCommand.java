package dev.pharos.cli.pharos.operate;

import com.google.gson.JsonObject;
import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.CommonFlags;
import dev.pharos.cli.frame.Flag;
import dev.pharos.cli.frame.ProcessContext;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.cli.pharos.services.ConsoleApiClient;
import dev.pharos.cli.pharos.services.ServicesContext;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.text.AlignedColumns;
import dev.pharos.runtime.text.ProgressLine;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** {@code pharos top}: who uses the cluster. */
public final class TopCommand implements Command {
    private static final String CLEAR_SCREEN = "\033[H\033[2J";
    private static final int MAX_NAME_CHARS = 48;

    /** Each try waits for half a second on the member. */
    private static final int MAX_COUNTING_TRIES = 120;

    private static final List<Column> COLUMNS = List.of(
            new Column("CALLS", "calls", false),
            new Column("WRITES", "writes", false),
            new Column("WRITTEN", "bytesWritten", true),
            new Column("READ", "bytesRead", true),
            new Column("REJECTED", "rejected", false),
            new Column("WATCHES", "watches", false),
            new Column("LEASES", "leases", false),
            new Column("UNUSED", "unusedLeases", false),
            new Column("KEYS", "keys", false),
            new Column("LIVE", "liveBytes", true),
            new Column("HISTORY", "historyBytes", true));

    private record Column(String head, String field, boolean isSize) {}

    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax(
                "",
                "",
                """
                Shows the busiest users, addresses and prefixes across all members
                The first five columns are totals over the time window. The other columns show the current state.
                Requires the role root. To limit a client, see: pharos help quota""",
                Flag.bool("once", "print once and exit"),
                Flag.string("window", "minute", "time window: minute or hour"),
                Flag.string("sort", "", "column to sort by, as heading or JSON field (default: all columns combined)"),
                Flag.integer("limit", "10", "number of rows in each table, at most 100"),
                Flag.duration("interval", "2s", "time between refreshes"));
    }

    @Override
    public void run(RunningCommand command) throws InterruptedException {
        ServicesContext.positional(command, 0, 0);
        Duration interval = command.arguments().duration("interval");
        if (command.arguments().integer("limit") < 1 || interval.toMillis() < 100) {
            throw ExitException.badArguments("--limit must be at least 1, and --interval at least 100ms");
        }
        try (ServicesContext context = ServicesContext.connect(command)) {
            JsonObject page = fetch(command, context);
            if (command.arguments().isTrue("once")) {
                print(command, context, awaitCount(command, context, page), "");
                return;
            }
            boolean isScreen = command.processContext().terminals().contains(ProcessContext.Stream.OUT)
                    && !CommonFlags.isJsonOutput(command.arguments());
            print(command, context, page, isScreen ? CLEAR_SCREEN : "");
            while (true) {
                Thread.sleep(interval.toMillis());
                try {
                    print(command, context, fetch(command, context), isScreen ? CLEAR_SCREEN : "\n");
                } catch (CallFailedException failure) {
                    if (!failure.isTransient()) {
                        throw failure;
                    }
                    context.warn("Cannot refresh the statistics: " + failure.getMessage());
                }
            }
        }
    }

    private static JsonObject fetch(RunningCommand command, ServicesContext context) throws InterruptedException {
        String window = command.arguments().string("window");
        String sort = command.arguments().string("sort");
        String field = COLUMNS.stream()
                .filter(column -> column.head().equalsIgnoreCase(sort))
                .map(Column::field)
                .findAny()
                .orElse(sort);
        try {
            return new ConsoleApiClient(context)
                    .get(
                            "top",
                            Map.of(
                                    "window",
                                    Map.of("1m", "minute", "1h", "hour").getOrDefault(window, window),
                                    "sort",
                                    field));
        } catch (IllegalArgumentException rejectedByTheServer) {
            throw ExitException.badArguments(String.valueOf(rejectedByTheServer.getMessage()));
        }
    }

    private static JsonObject awaitCount(RunningCommand command, ServicesContext context, JsonObject first)
            throws InterruptedException {
        ProgressLine progress = command.progress();
        JsonObject page = first;
        for (int i = 0; i < MAX_COUNTING_TRIES && page.get("isCounting").getAsBoolean(); i++) {
            progress.show("waiting for the member to scan its history");
            page = fetch(command, context);
        }
        progress.clear();
        return page;
    }

    private static void print(RunningCommand command, ServicesContext context, JsonObject page, String start) {
        for (String table : List.of("users", "addresses", "prefixes")) {
            var rows = page.getAsJsonArray(table).asList();
            rows.subList((int) Math.min(rows.size(), command.arguments().integer("limit")), rows.size())
                    .clear();
        }
        context.print(() -> start + describe(page), () -> page);
    }

    private static String describe(JsonObject page) {
        StringBuilder text = new StringBuilder("The last " + ConsoleApiClient.text(page, "window") + ", at "
                + LocalTime.now(ZoneId.systemDefault()).truncatedTo(ChronoUnit.SECONDS) + ".");
        List<String> missing = ConsoleApiClient.strings(page, "missingMembers");
        if (!missing.isEmpty()) {
            text.append(" Excludes the calls and watches of members that are down or run etcd: ");
            text.append(String.join(", ", missing)).append('.');
        }
        if (page.get("isCounting").getAsBoolean()) {
            text.append(" The keys are still being counted.");
        }
        AlignedColumns table = AlignedColumns.withHead(cells("USER", Column::head));
        if (page.getAsJsonArray("users").isEmpty()) {
            table = AlignedColumns.withHead(cells("ADDRESS", Column::head));
        } else {
            addRows(page, "users", table).row(blank()).row(cells("ADDRESS", Column::head));
        }
        addRows(page, "addresses", table).row(blank()).row(cells("PREFIX", Column::head));
        return text + "\n\n" + addRows(page, "prefixes", table);
    }

    private static String[] blank() {
        return cells(" ", column -> " ");
    }

    private static AlignedColumns addRows(JsonObject page, String name, AlignedColumns table) {
        for (JsonObject row : ConsoleApiClient.objects(page, name)) {
            String own = ConsoleApiClient.text(row, "name");
            String shown = own.length() > MAX_NAME_CHARS ? own.substring(0, MAX_NAME_CHARS) + "..." : own;
            table.row(cells(own.isEmpty() ? "(no prefix)" : shown, column -> {
                long sum = row.get(column.field()).getAsLong();
                return sum == 0 ? "" : column.isSize() ? ByteSizes.format(sum) : Long.toString(sum);
            }));
        }
        return table;
    }

    private static String[] cells(String first, Function<Column, String> cell) {
        List<String> cells = new ArrayList<>(List.of(first));
        COLUMNS.forEach(column -> cells.add(cell.apply(column)));
        return cells.toArray(String[]::new);
    }
}
