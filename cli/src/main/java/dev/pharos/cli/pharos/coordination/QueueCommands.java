package dev.pharos.cli.pharos.coordination;

import static dev.pharos.cli.pharos.services.ConsoleApiClient.objects;
import static dev.pharos.cli.pharos.services.ConsoleApiClient.text;
import static dev.pharos.cli.pharos.services.ConsoleApiClient.time;

import com.google.common.collect.Sets;
import com.google.gson.JsonObject;
import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.Confirmation;
import dev.pharos.cli.frame.Flag;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.cli.pharos.services.ConsoleApiClient;
import dev.pharos.cli.pharos.services.ServicesContext;
import dev.pharos.client.kv.Get;
import dev.pharos.client.model.KeyValue;
import dev.pharos.formats.internal.MessageEnvelope;
import dev.pharos.formats.internal.QueuePrefixes;
import dev.pharos.recipes.queue.DeadLetter;
import dev.pharos.recipes.queue.DeadLetterQueue;
import dev.pharos.recipes.queue.WorkQueue;
import dev.pharos.recipes.session.Session;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.text.AlignedColumns;
import dev.pharos.runtime.text.ByteText;
import dev.pharos.runtime.text.JsonBuilder;
import dev.pharos.runtime.text.TerminalText;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The commands of {@code pharos queues}. */
public final class QueueCommands {
    public static final String SUMMARY =
            "Shows work queues with their dead letters, and topics with the lag of their groups.\n"
                    + RecipeFinder.NAME_FORMS + " See docs/operate/troubleshooting.md.";

    private static final String GROUP = "queues";
    private static final Duration SESSION_TTL = Duration.ofSeconds(30);
    private static final Flag RETRY = Flag.bool("retry", "put the dead letters back into the queue");
    private static final Flag DISCARD = Flag.bool("discard", "delete the dead letters");

    private QueueCommands() {}

    public static List<Command> all() {
        return List.of(
                Command.of(
                        "list", "[PART-OF-NAME]", "Lists queues and topics with their backlogs", QueueCommands::list),
                Command.of("dead", "NAME [ID...]", """
                        Shows the items that have failed too often, with their errors; retries or discards them
                        Without IDs, the flags apply to all dead letters of the queue.\
                        """, QueueCommands::dead, RETRY, DISCARD, Confirmation.YES));
    }

    private static void list(RunningCommand command) throws InterruptedException {
        String filter = String.join("", ServicesContext.positional(command, 0, 1));
        try (ServicesContext cluster = ServicesContext.connect(command)) {
            JsonObject page = new RecipeFinder(cluster, GROUP).list(filter);
            page.remove("locks");
            String tables = Stream.of(queueTable(objects(page, GROUP)), topicTable(objects(page, "topics")))
                    .flatMap(Optional::stream)
                    .collect(Collectors.joining("\n"));
            cluster.print(
                    () -> tables.isEmpty()
                            ? "No queue or topic" + RecipeFinder.matching(filter)
                                    + " that this user may read has items or workers.\n"
                            : tables,
                    () -> ConsoleApiClient.toOutput(page));
        }
    }

    private static Optional<String> queueTable(List<JsonObject> queues) {
        AlignedColumns table =
                AlignedColumns.withHead("QUEUE", "WAITING", "CLAIMED", "DELAYED", "DEAD", "IDLE WORKERS");
        queues.forEach(queue -> table.row(Stream.of("name", "waiting", "claimed", "delayed", "dead", "idleWorkers")
                .map(field -> text(queue, field))
                .toArray(String[]::new)));
        return queues.isEmpty() ? Optional.empty() : Optional.of(table.toString());
    }

    private static Optional<String> topicTable(List<JsonObject> topics) {
        AlignedColumns table =
                AlignedColumns.withHead("TOPIC", "MESSAGES", "GROUP", "SUBSCRIBERS", "LAG", "OLDEST UNREAD");
        for (JsonObject topic : topics) {
            List<JsonObject> groups = objects(topic, "groups");
            for (JsonObject group : groups.isEmpty() ? List.of(new JsonObject()) : groups) {
                table.row(
                        text(topic, "name"),
                        text(topic, "messages"),
                        text(group, "name"),
                        text(group, "subscribers"),
                        text(group, "lag"),
                        time(group, "oldestUnread"));
            }
        }
        return topics.isEmpty() ? Optional.empty() : Optional.of(table.toString());
    }

    private static void dead(RunningCommand command) throws InterruptedException {
        List<String> words = ServicesContext.positional(command, 1, Integer.MAX_VALUE);
        Set<String> ids = new TreeSet<>(words.subList(1, words.size()));
        boolean retries = command.arguments().isTrue(RETRY.name());
        boolean discards = command.arguments().isTrue(DISCARD.name());
        if (retries && discards) {
            throw ExitException.badArguments("specify either --retry or --discard, not both");
        }
        if (!ids.isEmpty() && !retries && !discards) {
            throw ExitException.badArguments("IDs require --retry or --discard");
        }
        try (ServicesContext cluster = ServicesContext.connect(command)) {
            RecipeFinder finder = new RecipeFinder(cluster, GROUP);
            JsonObject queue =
                    finder.find(words.get(0), "there are no items, dead letters or workers in a queue named");
            if (!retries && !discards) {
                cluster.print(() -> deadLetters(queue), () -> ConsoleApiClient.toOutput(queue));
                return;
            }
            if (retries || command.arguments().isTrue(Confirmation.YES.name())) {
                finder.requireOwnerIn(words.get(0), queue);
            }
            remove(command, cluster, RecipeFinder.nameOf(queue), ids);
        }
    }

    private static String deadLetters(JsonObject queue) {
        List<JsonObject> letters = objects(queue, "deadLetters");
        if (letters.isEmpty()) {
            return text(queue, "name") + " has no dead letters.\n";
        }
        StringBuilder text = new StringBuilder();
        for (JsonObject letter : letters) {
            text.append(text(letter, "id"))
                    .append('\n')
                    .append(AlignedColumns.indented()
                            .row("failed", time(letter, "time"))
                            .row("error", text(letter, "error"))
                            .row("item", text(letter, "value")));
        }
        long count = queue.get("dead").getAsLong();
        return text + TerminalText.count(count, "dead letter")
                + (count > letters.size() ? ", of which " + letters.size() + " are shown" : "")
                + ". When the cause is fixed, run: pharos queues dead " + TerminalText.shellWord(text(queue, "name"))
                + " --retry\n";
    }

    /** Leaves alone the items that die after the count, such as a retried item that fails again at once. */
    private static void remove(RunningCommand command, ServicesContext cluster, String queue, Set<String> ids) {
        String prefix = queue + QueuePrefixes.DEAD;
        Map<String, Long> revisions = select(cluster, prefix, ids);
        boolean retries = command.arguments().isTrue(RETRY.name());
        if (!retries && !revisions.isEmpty()) {
            Confirmation.require(
                    command,
                    ByteText.ofUnicode("This deletes " + TerminalText.count(revisions.size(), "dead letter") + " of "
                            + TerminalText.line(queue) + ". Continue?"));
        }
        long changed = 0;
        try (Session session = Session.openRecovering(cluster.client(), SESSION_TTL)) {
            DeadLetterQueue letters = WorkQueue.of(session, queue).deadLetters();
            for (Map.Entry<String, Long> chosen : revisions.entrySet()) {
                Optional<DeadLetter> letter = cluster.client()
                        .kv()
                        .get(prefix + chosen.getKey())
                        .map(pair -> new DeadLetter(
                                chosen.getKey(),
                                MessageEnvelope.decode(pair.value()).value(),
                                "",
                                chosen.getValue()));
                if (letter.filter(retries ? letters::requeue : letters::discard).isPresent()) {
                    changed++;
                }
            }
        }
        long count = changed;
        long gone = revisions.size() - changed;
        cluster.print(
                () -> (retries ? "Requeued " : "Discarded ") + TerminalText.count(count, "dead letter") + " of " + queue
                        + (gone == 0 ? ".\n" : ". Another client has handled " + gone + " in the meantime.\n"),
                () -> JsonBuilder.object("name", queue)
                        .with(retries ? "retried" : "discarded", count)
                        .build());
    }

    /** Returns the revisions of the dead letters with these IDs, or of all. */
    private static Map<String, Long> select(ServicesContext cluster, String prefix, Set<String> ids) {
        Map<String, Long> revisions = new TreeMap<>();
        try (Stream<KeyValue> pairs =
                cluster.client().kv().scan(Get.prefix(prefix).keysOnly())) {
            pairs.forEach(pair -> revisions.put(pair.key().toUtf8().substring(prefix.length()), pair.modRevision()));
        }
        // The keys of a queue whose name continues this one have the same prefix.
        revisions.keySet().removeIf(id -> id.contains("/") || !(ids.isEmpty() || ids.contains(id)));
        Set<String> unknown = Sets.difference(ids, revisions.keySet());
        if (!unknown.isEmpty()) {
            throw ExitException.escapedError(
                    "nothing was changed: there is no dead letter " + String.join(", ", unknown));
        }
        return revisions;
    }
}
