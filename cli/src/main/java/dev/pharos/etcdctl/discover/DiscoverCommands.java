package dev.pharos.etcdctl.discover;

import dev.pharos.etcdctl.arguments.Flag;
import dev.pharos.etcdctl.discover.command.AdjustInstanceCommand;
import dev.pharos.etcdctl.discover.command.DiscoverContext;
import dev.pharos.etcdctl.discover.command.ListServicesCommand;
import dev.pharos.etcdctl.discover.command.ResetInstanceCommand;
import dev.pharos.etcdctl.discover.command.ServiceSettingsCommand;
import dev.pharos.etcdctl.discover.command.ShowServiceCommand;
import dev.pharos.etcdctl.discover.command.WatchServicesCommand;
import dev.pharos.etcdctl.discover.register.RegisterServiceCommand;
import dev.pharos.etcdctl.runtime.Command;
import dev.pharos.etcdctl.runtime.CommonFlags;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The commands of {@code pharos-discover} by name, and the flags that all of them have. */
final class DiscoverCommands {
    static final List<String> NAMES = List.of(
            "list", "show", "watch", "drain", "offline", "weight", "reset", "settings", "register", "completion");

    static final Flag HELP = Flag.bool("help", "print this help").withShorthand('h');

    /** Common flags of {@code etcdctl} that have no meaning here. */
    private static final Set<String> UNSUPPORTED = Set.of("hex", "write-out");

    /** Own flags, and the connection flags of {@code etcdctl}, which the same environment variables set. */
    static final List<Flag> COMMON_FLAGS = Stream.concat(
                    DiscoverContext.FLAGS.stream(),
                    CommonFlags.FLAGS.stream().filter(flag -> !UNSUPPORTED.contains(flag.name())))
            .toList();

    private DiscoverCommands() {}

    /** Creates one command; the classes of the others are not loaded. */
    static Command named(String name) {
        return switch (name) {
            case "list" -> new ListServicesCommand();
            case "show" -> new ShowServiceCommand();
            case "watch" -> new WatchServicesCommand();
            case "drain" -> AdjustInstanceCommand.drain();
            case "offline" -> AdjustInstanceCommand.offline();
            case "weight" -> AdjustInstanceCommand.weight();
            case "reset" -> new ResetInstanceCommand();
            case "settings" -> new ServiceSettingsCommand();
            case "register" -> new RegisterServiceCommand();
            case "completion" -> new DiscoverCompletionCommand();
            default -> throw new IllegalArgumentException("unknown command " + name);
        };
    }
}
