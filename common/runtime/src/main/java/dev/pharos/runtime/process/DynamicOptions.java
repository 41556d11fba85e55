package dev.pharos.runtime.process;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Spec;

/** A mixin for picocli whose options are declared at run time, such as the flags for the connection to a cluster. */
@Command
public final class DynamicOptions {
    private final List<OptionSpec> options = new ArrayList<>();

    /**
     * Declares an option.
     *
     * @param label stands for the value in help pages; empty for a switch
     */
    public void add(String name, String label, String description) {
        options.add(OptionSpec.builder("--" + name)
                .type(label.isEmpty() ? Boolean.class : String.class)
                .paramLabel(label)
                .description(description)
                .build());
    }

    @Spec(Spec.Target.MIXEE)
    void addTo(CommandSpec command) {
        options.forEach(command::addOption);
    }

    /** Returns the values of the options that were given, by their names without dashes. */
    public Map<String, String> given() {
        Map<String, String> given = new HashMap<>();
        options.stream()
                .filter(option -> option.getValue() != null)
                .forEach(option ->
                        given.put(option.longestName().substring(2), String.valueOf(option.<Object>getValue())));
        return given;
    }
}
