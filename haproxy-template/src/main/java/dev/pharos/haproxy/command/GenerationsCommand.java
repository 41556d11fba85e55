package dev.pharos.haproxy.command;

import dev.pharos.haproxy.files.Generation;
import dev.pharos.haproxy.files.StateFolder;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

@Command(name = "generations", description = "Lists what was in force, and what was refused, the newest first.")
final class GenerationsCommand implements Callable<Integer> {
    @Mixin
    private CommonOptions options = new CommonOptions();

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() throws Exception {
        PrintWriter out = spec.commandLine().getOut();
        StateFolder state = options.files.usedState();
        state.generationStore().all().forEach(one -> out.println(line(one)));
        if (!state.rejected().all().isEmpty()) {
            out.println("refused:");
            state.rejected().all().forEach(one -> out.println(line(one)));
        }
        return 0;
    }

    private static String line(Generation one) {
        String beginning = one.story().lines().findFirst().orElse("");
        return "%6d  %s  revision %d  %s".formatted(one.number(), one.at(), one.revision(), beginning);
    }
}
