package dev.pharos.cli.pharos.services;

import static dev.pharos.cli.pharos.services.ConsoleApiClient.isTrue;
import static dev.pharos.cli.pharos.services.ConsoleApiClient.objects;
import static dev.pharos.cli.pharos.services.ConsoleApiClient.text;
import static dev.pharos.cli.pharos.services.ConsoleApiClient.time;

import com.google.common.collect.Lists;
import com.google.gson.JsonObject;
import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.client.kv.Get;
import dev.pharos.formats.registry.InternalRegistryKeys;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.text.AlignedColumns;
import dev.pharos.runtime.text.JsonBuilder;
import dev.pharos.runtime.text.TerminalText;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** {@code callers}, {@code events} and {@code retire}, which use what the members know about a service. */
final class ServiceHistoryCommands {
    static final Command CALLERS = Command.of("callers", "SERVICE", """
            Shows which applications call a service, and which of their processes delay a drain
            Callers that use DNS, Consul or Eureka appear as their agent.""", ServiceHistoryCommands::callers);

    static final Command EVENTS = Command.of(
            "events",
            "SERVICE [ID]",
            "Shows when and why the instances of a service came, failed and disappeared",
            ServiceHistoryCommands::events);

    static final Command RETIRE = Command.of("retire", "SERVICE", """
            Declares that a service without instances is not meant to return, which ends its alert
            If an instance registers later, the service is monitored again.""", ServiceHistoryCommands::retire);

    private ServiceHistoryCommands() {}

    /** Reads the keys first, because the page shows nothing instead of denying permission. */
    private static JsonObject pageOf(ServicesContext context, String service) throws InterruptedException {
        String prefix = ExitException.checkingArguments(() -> context.keys().servicePrefix(service));
        boolean hasKeys =
                context.client().kv().get(Get.prefix(prefix).countOnly()).count() > 0;
        JsonObject page = new ConsoleApiClient(context)
                .get("services", Map.of("registry", context.keys().root(), "service", service));
        if (!hasKeys
                && objects(page, "events").isEmpty()
                && objects(page, "callers").isEmpty()) {
            throw ExitException.escapedError(
                    "the registry has no service " + service + ", and no record of it; see: pharos services list");
        }
        return page;
    }

    private static void callers(RunningCommand command) throws InterruptedException {
        String service = ServicesContext.positional(command, 1, 1).get(0);
        try (ServicesContext context = ServicesContext.open(command)) {
            JsonObject page = pageOf(context, service);
            page.keySet().retainAll(Set.of("callers", "drains", "hasAllCallers"));
            context.print(() -> callerTable(page, service) + drainLines(page), () -> ConsoleApiClient.toOutput(page));
            if (!isTrue(page, "hasAllCallers")) {
                context.warn("Callers may be missing. Only the application of the service and operators can see all.");
            }
        }
    }

    private static String callerTable(JsonObject page, String service) {
        AlignedColumns table = AlignedColumns.withHead("APPLICATION", "CONSUMERS", "STATE", "PROCESSES");
        for (JsonObject caller : objects(page, "callers")) {
            List<String> processes = objects(caller, "processes").stream()
                    .map(process -> text(process, "name"))
                    .toList();
            String state = caller.get("preserving").getAsLong() > 0 ? "preserves lost instances" : "up to date";
            table.row(
                    text(caller, "application"),
                    text(caller, "consumers"),
                    isTrue(caller, "delaysDrain") ? "delays a drain" : state,
                    String.join(", ", processes)
                            + (!processes.isEmpty()
                                            && processes.size()
                                                    < caller.get("consumers").getAsLong()
                                    ? ", ..."
                                    : ""));
        }
        return objects(page, "callers").isEmpty() ? "No known consumer follows " + service + ".\n" : table.toString();
    }

    private static String drainLines(JsonObject page) {
        String slow = objects(page, "callers").stream()
                .filter(caller -> isTrue(caller, "delaysDrain"))
                .map(ServiceHistoryCommands::describeSlow)
                .collect(Collectors.joining("; "));
        String drains = objects(page, "drains").stream()
                .map(drain -> text(drain, "id") + " is draining"
                        + (drain.has("since") ? " since " + time(drain, "since") : "")
                        + (isTrue(drain, "isAcknowledged")
                                ? ", and all these callers know it.\n"
                                : ", but is still called.\n"))
                .collect(Collectors.joining());
        return drains
                + (slow.isEmpty()
                        ? ""
                        : "The drain waits for " + slow
                                + ".\nSuch a process is frozen, overloaded or cut off. Stop it to end the wait.\n");
    }

    private static String describeSlow(JsonObject caller) {
        String processes = objects(caller, "processes").stream()
                .filter(process -> isTrue(process, "delaysDrain"))
                .map(process -> text(process, "name"))
                .collect(Collectors.joining(", "));
        return (text(caller, "application").isEmpty() ? "a client" : text(caller, "application"))
                + (processes.isEmpty() ? "" : " (" + processes + ")");
    }

    private static void events(RunningCommand command) throws InterruptedException {
        List<String> words = ServicesContext.positional(command, 1, 2);
        try (ServicesContext context = ServicesContext.open(command)) {
            JsonObject page = requireEvents(context, pageOf(context, words.get(0)));
            List<JsonObject> events = Lists.reverse(objects(page, "events").stream()
                    .filter(event ->
                            words.size() == 1 || event.get("id").getAsString().equals(words.get(1)))
                    .toList());
            AlignedColumns table = AlignedColumns.withHead("TIME", "INSTANCE", "EVENT", "DETAILS");
            events.forEach(
                    event -> table.row(time(event, "time"), text(event, "id"), text(event, "cause"), explain(event)));
            context.print(
                    () -> events.isEmpty()
                            ? "The members have no events of " + String.join(" ", words) + ".\n"
                            : table.toString(),
                    () -> ConsoleApiClient.toOutput(JsonBuilder.toJson(events)));
        }
    }

    private static JsonObject requireEvents(ServicesContext context, JsonObject page) {
        if (!isTrue(page, "recordsEvents")) {
            throw ExitException.escapedError("the members do not monitor the prefix "
                    + context.keys().root() + "; add it to their flag --metrics-registry-prefixes");
        }
        return page;
    }

    private static String explain(JsonObject event) {
        String byUser = event.has("user") ? " by " + text(event, "user") : "";
        String detail = text(event, "detail");
        return switch (text(event, "cause")) {
            case "drained" -> "it is shutting down";
            case "failed" -> "a health check fails" + (detail.isEmpty() ? "" : ": " + detail);
            case "crashed" -> "its process has ended without deregistering";
            case "recovered" -> "it accepts calls again";
            case "left" -> "it has deregistered after its drain";
            case "expired" -> "its lease was not renewed";
            case "revoked" -> "its lease was revoked" + byUser;
            case "removed" -> "its key was deleted" + byUser;
            case "overridden" -> "set" + byUser + " to " + detail;
            case "reset" -> "the override was removed" + byUser + (detail.isEmpty() ? "" : ", because " + detail);
            case "retired" -> "the service was retired" + byUser;
            default -> detail;
        };
    }

    /** The members record the write of the key, so the key itself need not stay. */
    private static void retire(RunningCommand command) throws InterruptedException {
        String service = ServicesContext.positional(command, 1, 1).get(0);
        try (ServicesContext context = ServicesContext.open(command)) {
            JsonObject page = requireEvents(context, pageOf(context, service));
            if (!objects(page, "instances").isEmpty()) {
                throw ExitException.escapedError(service + " has "
                        + TerminalText.count(objects(page, "instances").size(), "instance")
                        + ", so it cannot be retired; stop them first");
            }
            if (!page.has("retirementKey")) {
                throw ExitException.escapedError(
                        "only an operator can retire a service, because that silences its alert");
            }
            String key = InternalRegistryKeys.retirementKey(context.keys(), service);
            context.client().kv().put(key, "");
            context.client().kv().delete(key);
            context.print(
                    () -> "Retired " + service + ". It is monitored again if an instance registers.\n",
                    () -> JsonBuilder.object("retired", service).build());
        }
    }
}
