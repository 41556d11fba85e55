package dev.pharos.haproxy.runtime;

import dev.pharos.haproxy.config.ServerChange;
import java.util.ArrayList;
import java.util.List;

/**
 * The steps from one configuration to another: nothing, commands, or a reload with its reasons. Immutable.
 *
 * @param wanted the text of the new configuration
 * @param steps one step for each server that changes; empty if there are reasons for a reload
 * @param reasons why commands aren't sufficient
 */
public record UpdatePlan(String wanted, List<ServerUpdate> steps, List<String> reasons) {
    public UpdatePlan {
        steps = List.copyOf(steps);
        reasons = List.copyOf(reasons);
    }

    /** Returns a plan that always reloads, for example because the running HAProxy doesn't match its configuration. */
    public static UpdatePlan reload(String wanted, List<String> reasons) {
        if (reasons.isEmpty()) {
            throw new IllegalArgumentException("a reload needs a reason");
        }
        return new UpdatePlan(wanted, List.of(), reasons);
    }

    public boolean isEmpty() {
        return steps.isEmpty() && reasons.isEmpty();
    }

    public boolean isReload() {
        return !reasons.isEmpty();
    }

    /** Describes the plan for people: each step with its commands, or the reasons for a reload. */
    public List<String> lines() {
        List<String> lines = new ArrayList<>();
        reasons.forEach(reason -> lines.add("reload: " + reason));
        for (ServerUpdate update : steps) {
            lines.add(update.change().toString());
            update.commands().forEach(command -> lines.add("    " + command.text()));
        }
        return lines.isEmpty() ? List.of("nothing to do") : lines;
    }

    /**
     * A change of one server, with the commands that apply it without a reload.
     *
     * @param commands the commands; a removed server only goes into maintenance, and is deleted later when it is idle
     */
    public record ServerUpdate(ServerChange change, List<RuntimeCommand> commands) {
        public ServerUpdate {
            commands = List.copyOf(commands);
        }
    }
}
