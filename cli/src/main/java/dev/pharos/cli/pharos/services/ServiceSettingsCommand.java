package dev.pharos.cli.pharos.services;

import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.cli.pharos.services.RegistryReader.ServiceRecord;
import dev.pharos.formats.registry.FailoverPolicy;
import dev.pharos.formats.registry.ServiceSettings;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.text.ByteText;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** {@code settings}: prints or changes the settings of a service. */
public final class ServiceSettingsCommand implements Command {
    private static final String GUARD = "guard";

    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax("settings", "SERVICE [NAME=VALUE ...]", "Shows or changes the settings of a service");
    }

    @Override
    public void run(RunningCommand command) throws InterruptedException {
        List<String> positional = ServicesContext.positional(command, 1, Integer.MAX_VALUE);
        String service = positional.get(0);
        Map<String, String> changes = NameValueArguments.parse(positional.subList(1, positional.size()), "a setting");
        requireValidGuard(changes);
        changes.forEach((name, value) -> FailoverPolicy.findFlaw(name, value)
                .filter(flaw -> !value.isEmpty())
                .ifPresent(flaw -> {
                    throw ExitException.badArguments(ByteText.ofUnicode(flaw));
                }));
        try (ServicesContext context = ServicesContext.open(command)) {
            if (!changes.isEmpty()) {
                context.admin().updateSettings(service, before -> merge(before, changes));
            }
            ServiceSettings settings = changes.isEmpty()
                    ? context.service(service).settings()
                    : context.registry()
                            .service(service)
                            .map(ServiceRecord::settings)
                            .orElse(ServiceSettings.EMPTY);
            context.print(
                    () -> settings.values().isEmpty() ? "" : ServiceFormatter.settings(settings, "\n") + "\n",
                    () -> RegistryJson.of(settings));
        }
    }

    /** An empty value removes a setting. */
    static ServiceSettings merge(ServiceSettings before, Map<String, String> changes) {
        Map<String, String> values = new LinkedHashMap<>(before.values());
        values.putAll(changes);
        values.values().removeIf(String::isEmpty);
        return new ServiceSettings(values);
    }

    /** Programs that follow the service would silently use the default instead of an invalid value. */
    private static void requireValidGuard(Map<String, String> changes) {
        String guard = changes.getOrDefault(GUARD, "");
        if (!guard.isEmpty() && !guard.equals("off") && !guard.matches("0(\\.\\d+)?|1(\\.0+)?")) {
            throw ExitException.badArguments("guard must be off or a share from 0 to 1, such as 0.3: " + guard);
        }
    }
}
