package dev.pharos.haproxy.sync;

import dev.pharos.haproxy.files.ShellCommand;
import dev.pharos.haproxy.files.ShellCommand.CommandResult;
import dev.pharos.haproxy.runtime.RunningHaproxy.ApplyResult;
import dev.pharos.haproxy.runtime.RunningHaproxy.ApplyResult.Method;
import dev.pharos.haproxy.runtime.SyncTarget;
import dev.pharos.haproxy.runtime.UpdatePlan;
import java.time.Duration;
import java.util.List;

/** Any application that rereads its files after a command. If the command is empty, only the files are written. */
public record CommandTarget(String command) implements SyncTarget {
    @Override
    public UpdatePlan plan(String running, String wanted) {
        return running.equals(wanted)
                ? new UpdatePlan(wanted, List.of(), List.of())
                : UpdatePlan.reload(wanted, List.of("the configuration has changed"));
    }

    @Override
    public ApplyResult apply(UpdatePlan plan) throws InterruptedException {
        long start = System.nanoTime();
        CommandResult result = command.isBlank()
                ? new CommandResult(true, "")
                : ShellCommand.of(command).run();
        Duration took = Duration.ofNanos(System.nanoTime() - start);
        return result.isAccepted()
                ? new ApplyResult(Method.RELOADED, 0, plan.reasons(), List.of(), took)
                : new ApplyResult(Method.FAILED, 0, plan.reasons(), List.of(command + ": " + result.output()), took);
    }

    @Override
    public List<String> drift(String wanted) {
        return List.of();
    }

    @Override
    public boolean isRunning() {
        return true;
    }
}
