package dev.pharos.client.internal.program;

import dev.pharos.client.ConnectionFlags;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Spec;

/** The {@link ConnectionFlags} as a mixin for picocli. */
@Command
public final class ConnectionMixin {
    private final List<OptionSpec> options = new ArrayList<>();

    public ConnectionMixin(List<ConnectionFlags.Definition> flags) {
        for (ConnectionFlags.Definition flag : flags) {
            options.add(OptionSpec.builder("--" + flag.name())
                    .type(flag.label().isEmpty() ? Boolean.class : String.class)
                    .paramLabel(flag.label())
                    .description(flag.description())
                    .build());
        }
    }

    @Spec(Spec.Target.MIXEE)
    void addTo(CommandSpec command) {
        options.forEach(command::addOption);
    }

    public ConnectionFlags values() {
        Map<String, String> given = new HashMap<>();
        options.stream()
                .filter(option -> option.getValue() != null)
                .forEach(option ->
                        given.put(option.longestName().substring(2), String.valueOf(option.<Object>getValue())));
        return ConnectionFlags.of(given, System.getenv());
    }

    /** Returns the members. If DNS has none, that is no mistake in the command line, but an {@link IOException}. */
    public List<ConnectionFlags.Member> members() throws IOException {
        try {
            return values().members();
        } catch (IllegalArgumentException none) {
            throw new IOException(none.getMessage(), none);
        }
    }
}
