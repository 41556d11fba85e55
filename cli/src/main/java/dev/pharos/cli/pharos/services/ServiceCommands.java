package dev.pharos.cli.pharos.services;

import com.google.gson.JsonObject;
import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.cli.pharos.services.RegistryReader.ConsumerSummary;
import dev.pharos.cli.pharos.services.RegistryReader.ServiceRecord;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.formats.registry.FailoverPolicy;
import dev.pharos.formats.registry.ServiceSettings;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.text.AlignedColumns;
import dev.pharos.runtime.text.ByteText;
import dev.pharos.runtime.text.TerminalText;
import dev.pharos.wire.error.EtcdError;
import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The commands of {@code pharos services}. Those that list and show services and change their settings are here. */
public final class ServiceCommands {
    private static final String SELF_PRESERVATION = "self-preservation";
    private static final List<String> DISCOVERY_SETTINGS = Stream.concat(
                    Stream.of(SELF_PRESERVATION), FailoverPolicy.settingNames().stream())
            .toList();

    private ServiceCommands() {}

    /** Returns all commands, in the order of the help page. */
    public static List<Command> all() {
        return List.of(
                Command.of(
                        "list",
                        "[SERVICE]",
                        "Lists services, or the instances of a service",
                        ServiceCommands::list,
                        ServicesContext.SITE),
                Command.of(
                        "show",
                        "SERVICE [ID]",
                        "Shows the details of a service or of one instance",
                        ServiceCommands::show,
                        ServicesContext.SITE),
                ServiceHistoryCommands.CALLERS,
                ServiceHistoryCommands.EVENTS,
                new WatchServicesCommand(),
                new RegisterServiceCommand(),
                InstanceCommands.DRAIN,
                InstanceCommands.OFFLINE,
                InstanceCommands.WEIGHT,
                InstanceCommands.RESET,
                ServiceHistoryCommands.RETIRE,
                Command.of(
                        "settings",
                        "SERVICE [NAME=VALUE ...]",
                        "Shows or changes the settings of a service",
                        ServiceCommands::settings));
    }

    /** {@code list}: prints all services, or the instances of one. */
    private static void list(RunningCommand command) throws InterruptedException {
        List<String> positional = ServicesContext.positional(command, 0, 1);
        try (ServicesContext context = ServicesContext.openSite(command)) {
            if (positional.isEmpty()) {
                Collection<ServiceRecord> all = readable(context);
                context.print(() -> table(all), () -> RegistryJson.list(all, RegistryJson::of));
            } else {
                ServiceRecord service = context.service(positional.get(0));
                context.print(
                        () -> new InstanceFormatter(Instant.now()).list(service.records()),
                        () -> RegistryJson.list(service.records(), RegistryJson::of));
                ConsumerSummary summary = context.registry().consumers(service.name());
                if (summary.preservingCount() > 0) {
                    context.warn(service.name() + ": " + context.describePreserved(service.name(), summary));
                }
            }
        }
    }

    /** An application may read only some services, whose names only a member can tell. */
    private static Collection<ServiceRecord> readable(ServicesContext context) throws InterruptedException {
        try {
            return context.registry().services().values();
        } catch (CallFailedException denied) {
            if (!denied.is(EtcdError.PERMISSION_DENIED)) {
                throw denied;
            }
            try {
                JsonObject page = new ConsoleApiClient(context)
                        .get("services", Map.of("registry", context.keys().root()));
                context.warn("Only the services that this user may read are listed.");
                return ConsoleApiClient.objects(page, "services").stream()
                        .flatMap(service ->
                                context.registry().service(service.get("name").getAsString()).stream())
                        .toList();
            } catch (ExitException noMember) {
                throw denied;
            }
        }
    }

    /** {@code show}: prints the details of a service or of one instance. */
    private static void show(RunningCommand command) {
        List<String> positional = ServicesContext.positional(command, 1, 2);
        try (ServicesContext context = ServicesContext.openSite(command)) {
            RegistryReader registry = context.registry();
            if (positional.size() == 2) {
                InstanceRecord instance = context.instance(positional.get(0), positional.get(1));
                context.print(() -> details(registry, instance), () -> json(registry, instance));
            } else {
                ServiceRecord service = context.service(positional.get(0));
                context.print(() -> details(registry, service), () -> json(registry, service));
            }
        }
    }

    private static String details(RegistryReader registry, InstanceRecord instance) {
        return new InstanceFormatter(Instant.now())
                .details(instance, registry.lease(instance.lease()), registry.lease(instance.overrideLease()));
    }

    private static JsonObject json(RegistryReader registry, InstanceRecord instance) {
        return RegistryJson.of(instance, registry.lease(instance.lease()), registry.lease(instance.overrideLease()));
    }

    private static String details(RegistryReader registry, ServiceRecord service) {
        StringBuilder text = new StringBuilder(summary(service, registry.consumers(service.name())));
        service.records().forEach(instance -> text.append('\n').append(details(registry, instance)));
        return text.toString();
    }

    private static JsonObject json(RegistryReader registry, ServiceRecord service) {
        JsonObject object = RegistryJson.of(service);
        ConsumerSummary summary = registry.consumers(service.name());
        object.addProperty("consumers", summary.count());
        object.addProperty("consumersPreserving", summary.preservingCount());
        object.add("known", RegistryJson.list(service.records(), instance -> json(registry, instance)));
        return object;
    }

    /** {@code settings}: prints or changes the settings of a service. */
    private static void settings(RunningCommand command) {
        List<String> positional = ServicesContext.positional(command, 1, Integer.MAX_VALUE);
        String service = positional.get(0);
        Map<String, String> changes = parsePairs(positional.subList(1, positional.size()), "a setting");
        changes.forEach(ServiceCommands::requireNoTypo);
        requireValidSelfPreservation(changes);
        changes.forEach((name, value) -> FailoverPolicy.findError(name, value)
                .filter(flaw -> !value.isEmpty())
                .ifPresent(flaw -> {
                    throw ExitException.badArguments(ByteText.ofUnicode(flaw));
                }));
        try (ServicesContext context = ServicesContext.open(command)) {
            if (!changes.isEmpty()) {
                context.admin().updateSettings(service, before -> merge(before, changes));
            }
            Optional<ServiceRecord> record = changes.isEmpty()
                    ? Optional.of(context.service(service))
                    : context.registry().service(service);
            ServiceSettings settings = record.map(ServiceRecord::settings).orElse(ServiceSettings.EMPTY);
            context.print(
                    () -> settings.values().isEmpty() ? "" : formatSettings(settings, "\n") + "\n",
                    () -> RegistryJson.of(settings));
            FailoverPolicy policy = FailoverPolicy.of(settings);
            if (!changes.isEmpty()
                    && !policy.usesOtherSites()
                    && record.filter(found -> found.records().isEmpty()).isPresent()) {
                context.warn(service + " has no instances. If its name is misspelled, remove the settings again by"
                        + " giving them empty values.");
            }
            if (!changes.isEmpty() && policy.usesOtherSites() && policy.minInstances() == 0) {
                context.warn("If instances crash, this site keeps all calls until the last one is gone."
                        + " To fail over sooner, also set min-instances=NUMBER.");
            }
        }
    }

    /** Templates may use any other name, so only a name that is very close to one of discovery's is rejected. */
    private static void requireNoTypo(String name, String value) {
        Optional<String> intended = TerminalText.findIntended(name, DISCOVERY_SETTINGS);
        if (intended.isPresent() && !value.isEmpty()) {
            throw ExitException.badArguments(
                    ByteText.ofUnicode("unknown setting " + name + "; did you mean " + intended.get() + "?"));
        }
    }

    /** An empty value removes a setting. */
    static ServiceSettings merge(ServiceSettings before, Map<String, String> changes) {
        Map<String, String> values = new LinkedHashMap<>(before.values());
        values.putAll(changes);
        values.values().removeIf(String::isEmpty);
        return new ServiceSettings(values);
    }

    /** Consumers of the service would silently use the default instead of an invalid value. */
    private static void requireValidSelfPreservation(Map<String, String> changes) {
        String fraction = changes.getOrDefault(SELF_PRESERVATION, "");
        if (!fraction.isEmpty() && !fraction.equals("off") && !fraction.matches("0(\\.\\d+)?|1(\\.0+)?")) {
            throw ExitException.badArguments(
                    "self-preservation must be off or a fraction from 0 to 1, such as 0.3: " + fraction);
        }
    }

    /**
     * Parses arguments of the form {@code name=value} and keeps their order.
     *
     * @param what describes an argument in errors, such as {@code "a port"}
     * @throws ExitException if an argument lacks the name or the equals sign
     */
    static Map<String, String> parsePairs(List<String> arguments, String what) {
        Map<String, String> pairs = new LinkedHashMap<>();
        for (String argument : arguments) {
            int equalsIndex = argument.indexOf('=');
            if (equalsIndex <= 0) {
                throw ExitException.badArguments(what + " must have the form NAME=VALUE, not \"" + argument + "\"");
            }
            pairs.put(argument.substring(0, equalsIndex), argument.substring(equalsIndex + 1));
        }
        return pairs;
    }

    /** A table with one line for each service. */
    private static String table(Collection<ServiceRecord> services) {
        AlignedColumns table = AlignedColumns.withHead("SERVICE", "INSTANCES", "AVAILABLE", "STATES");
        for (ServiceRecord service : services) {
            table.row(
                    service.name(),
                    String.valueOf(service.instances().size()),
                    String.valueOf(service.available()),
                    states(service));
        }
        return table.toString();
    }

    private static String states(ServiceRecord service) {
        return service.states().entrySet().stream()
                .map(state -> state.getValue() + " " + state.getKey().text())
                .collect(Collectors.joining(", "));
    }

    /** The details of one service, without its instances. */
    private static String summary(ServiceRecord service, ConsumerSummary summary) {
        return service.name() + "\n"
                + AlignedColumns.indented()
                        .row("instances", String.valueOf(service.instances().size()))
                        .row("available", String.valueOf(service.available()))
                        .row(
                                "consumers",
                                summary.count() + (summary.preservingCount() == 0 ? "" : "; " + summary.text()))
                        .row("settings", service.problem() + formatSettings(service.settings(), ", "));
    }

    /** The settings as {@code name=value}, the notation of the command {@code settings}. */
    static String formatSettings(ServiceSettings settings, String separator) {
        return settings.values().entrySet().stream()
                .map(setting -> setting.getKey() + "=" + setting.getValue())
                .collect(Collectors.joining(separator));
    }
}
