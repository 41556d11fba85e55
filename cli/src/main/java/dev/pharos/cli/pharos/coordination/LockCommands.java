package dev.pharos.cli.pharos.coordination;

import static dev.pharos.cli.pharos.services.ConsoleApiClient.isTrue;
import static dev.pharos.cli.pharos.services.ConsoleApiClient.objects;
import static dev.pharos.cli.pharos.services.ConsoleApiClient.text;
import static dev.pharos.cli.pharos.services.ConsoleApiClient.time;

import com.google.gson.JsonObject;
import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.Confirmation;
import dev.pharos.cli.frame.Flag;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.cli.pharos.services.ConsoleApiClient;
import dev.pharos.cli.pharos.services.ServicesContext;
import dev.pharos.formats.internal.RecipeKeys;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.text.AlignedColumns;
import dev.pharos.runtime.text.JsonBuilder;
import dev.pharos.runtime.text.TerminalText;
import dev.pharos.wire.value.Bytes;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The commands of {@code pharos locks}. */
public final class LockCommands {
    public static final String SUMMARY =
            "Shows who holds and who waits for locks, elections, semaphores and barriers.\n" + RecipeFinder.NAME_FORMS
                    + " See docs/operate/troubleshooting.md.";

    private static final String GROUP = "locks";
    private static final String ABSENT = "nobody holds or waits for a lock named";
    private static final int MAX_SHOWN_KEYS = 10;
    private static final Flag TOKEN =
            Flag.string("token", "", "release only the holder with this fencing token; makes a repetition harmless");

    private LockCommands() {}

    public static List<Command> all() {
        return List.of(
                Command.of("list", "[PART-OF-NAME]", "Lists the locks that are held or awaited", LockCommands::list),
                Command.of("show", "NAME", "Shows the holders of a lock, and its waiters in order", LockCommands::show),
                Command.of("release", "NAME", """
                        Takes a lock or a leadership away from a holder that hangs
                        Ends the holder's session, so that a running process learns of the loss. The process
                        also loses its other locks, and may keep working while the next holder starts. The locks
                        of a dead process need no release, because its session expires.\
                        """, LockCommands::release, TOKEN, Confirmation.YES));
    }

    private static void list(RunningCommand command) throws InterruptedException {
        String filter = String.join("", ServicesContext.positional(command, 0, 1));
        try (ServicesContext cluster = ServicesContext.connect(command)) {
            JsonObject page = new RecipeFinder(cluster, GROUP).list(filter);
            AlignedColumns table =
                    AlignedColumns.withHead("NAME", "KIND", "HOLDERS", "WAITERS", "HELD SINCE", "HELD BY");
            for (JsonObject lock : objects(page, GROUP)) {
                Optional<JsonObject> holder = holdersOf(lock).stream().findFirst();
                table.row(
                        text(lock, "name"),
                        text(lock, "kind"),
                        text(lock, "holders"),
                        text(lock, "waiters"),
                        holder.map(LockCommands::heldSince).orElse(""),
                        holder.map(LockCommands::describe).orElse(""));
            }
            cluster.print(
                    () -> objects(page, GROUP).isEmpty()
                            ? "No lock" + RecipeFinder.matching(filter)
                                    + " that this user may read is held or awaited.\n"
                            : table.toString(),
                    () -> ConsoleApiClient.toOutput(page.get(GROUP)));
        }
    }

    private static void show(RunningCommand command) throws InterruptedException {
        String name = ServicesContext.positional(command, 1, 1).get(0);
        try (ServicesContext cluster = ServicesContext.connect(command)) {
            JsonObject lock = new RecipeFinder(cluster, GROUP).find(name, ABSENT);
            cluster.print(() -> details(lock), () -> ConsoleApiClient.toOutput(lock));
        }
    }

    private static String details(JsonObject lock) {
        AlignedColumns table =
                AlignedColumns.withHead("POSITION", "SINCE", "TOKEN", "SESSION", "EXPIRES", "APPLICATION", "PROCESS");
        int waiters = 0;
        for (JsonObject contender : objects(lock, "contenders")) {
            boolean isHolder = isTrue(contender, "isHolder");
            String role = text(lock, "kind").equals("election") ? "leader" : "holder";
            String mode = isTrue(contender, "isWriter") ? " (write)" : " (read)";
            table.row(
                    (isHolder ? role : "waiter " + ++waiters)
                            + (text(lock, "kind").equals("read-write-lock") ? mode : ""),
                    isHolder ? heldSince(contender) : time(contender, "requested"),
                    text(contender, "fencingToken"),
                    text(contender, "lease"),
                    contender.has("expires") ? "in " + secondsLeft(contender) + "s" : "",
                    text(contender, "user"),
                    processOf(contender));
        }
        long hidden = lock.get("waiters").getAsLong() - waiters;
        return text(lock, "name") + ": " + text(lock, "kind")
                + (lock.has("permits") ? " with " + text(lock, "permits") + " permits" : "") + "\n" + table
                + (hidden > 0 ? TerminalText.count(hidden, "more waiter") + "\n" : "")
                + adviceFor(lock);
    }

    private static String adviceFor(JsonObject lock) {
        if (lock.has("blockedBy")) {
            return "Nobody holds the lock, because all contenders wait for the older key " + text(lock, "blockedBy")
                    + ". No other data or lock may have the name of a lock as its prefix.\n";
        }
        List<JsonObject> holders = holdersOf(lock);
        return holders.size() != 1
                        || lock.get("waiters").getAsLong() == 0
                        || !text(lock, "kind").equals("lock")
                ? ""
                : "The session of a dead process expires by itself. If the holder hangs, stop its process, or run: "
                        + releaseCommand(lock, holders.get(0)) + "\n";
    }

    private static String releaseCommand(JsonObject lock, JsonObject holder) {
        return "pharos locks release " + TerminalText.shellWord(text(lock, "name")) + " --token "
                + text(holder, "fencingToken");
    }

    private static long secondsLeft(JsonObject contender) {
        return Math.max(0, contender.get("expires").getAsLong() - System.currentTimeMillis() + 999) / 1000;
    }

    private static List<JsonObject> holdersOf(JsonObject lock) {
        return objects(lock, "contenders").stream()
                .filter(contender -> isTrue(contender, "isHolder"))
                .toList();
    }

    private static String heldSince(JsonObject holder) {
        if (!holder.has("acquiredBefore")) {
            return time(holder, "acquired");
        }
        return holder.has("requested")
                ? time(holder, "requested") + " or a later handover"
                : "before " + time(holder, "acquiredBefore");
    }

    private static String processOf(JsonObject contender) {
        return text(contender, "value").replaceFirst(" since \\S+Z$", "");
    }

    private static String describe(JsonObject holder) {
        return Stream.of(
                        text(holder, "user"),
                        processOf(holder).isEmpty() ? "session " + text(holder, "lease") : processOf(holder))
                .filter(part -> !part.isEmpty())
                .collect(Collectors.joining(", "));
    }

    private static void release(RunningCommand command) throws InterruptedException {
        String name = ServicesContext.positional(command, 1, 1).get(0);
        try (ServicesContext cluster = ServicesContext.connect(command)) {
            RecipeFinder finder = new RecipeFinder(cluster, GROUP);
            JsonObject lock = finder.find(name, ABSENT);
            JsonObject holder = chooseHolder(lock, ServicesContext.optionalString(command, TOKEN.name()));
            long lease = Long.parseLong(text(holder, "lease"), 16);
            if (command.arguments().isTrue(Confirmation.YES.name())) {
                finder.requireOwnerIn(name, lock);
            }
            if (!isTrue(holder, "isWritable")) {
                throw ExitException.escapedError("this user may read " + text(lock, "name") + ", but not release it");
            }
            cluster.warn(text(lock, "name") + " is held by " + describe(holder) + "."
                    + otherHoldings(cluster, lease, RecipeFinder.nameOf(lock)));
            Confirmation.require(
                    command,
                    "This ends the holder's session. If its process is running, it may keep working while the next"
                            + " holder starts. Continue?");
            // The holder may have finished while the operator was thinking.
            chooseHolder(finder.find(RecipeFinder.nameOf(lock), ABSENT), Optional.of(text(holder, "fencingToken")));
            cluster.client().leases().revoke(lease);
            cluster.print(
                    () -> "Released " + text(lock, "name") + " by ending session " + text(holder, "lease") + ".\n",
                    () -> JsonBuilder.object("name", RecipeFinder.nameOf(lock))
                            .with("released", ConsoleApiClient.toOutput(holder))
                            .build());
        }
    }

    private static JsonObject chooseHolder(JsonObject lock, Optional<String> token) {
        List<JsonObject> holders = holdersOf(lock).stream()
                .filter(holder -> token.isEmpty() || token.get().equals(text(holder, "fencingToken")))
                .toList();
        if (holders.size() == 1) {
            return holders.get(0);
        }
        String problem = holders.isEmpty()
                ? " has no holder"
                        + token.map(number -> " with the token " + number).orElse("")
                : " has " + holders.size() + " holders, so --token is required";
        throw ExitException.escapedError("nothing was released: " + text(lock, "name") + problem
                + "; see: pharos locks show " + TerminalText.shellWord(text(lock, "name")));
    }

    /** Names what else ends with a session. */
    private static String otherHoldings(ServicesContext cluster, long lease, String lock) {
        List<String> others = cluster.client().leases().find(lease).stream()
                .flatMap(info -> info.keys().stream())
                .map(Bytes::toUtf8)
                .filter(key -> !key.startsWith(lock + "/") && !RecipeKeys.isFence(key))
                .map(key -> RecipeKeys.isContender(key, lease) ? key.substring(0, key.lastIndexOf('/')) : key)
                .map(key -> key.replaceFirst("(/queues/.+)/(w|a/[0-9a-f]+|c/[0-9a-f.]+)$", "$1"))
                .distinct()
                .sorted()
                .toList();
        return others.isEmpty()
                ? ""
                : " Its session also has positions in: " + TerminalText.firstOf(others, MAX_SHOWN_KEYS) + ".";
    }
}
