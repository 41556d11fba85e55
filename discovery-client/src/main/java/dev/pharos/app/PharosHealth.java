package dev.pharos.app;

import java.util.List;

/**
 * The problems that currently keep an application from using the cluster.
 *
 * <p>Show the problems on a health page and alert on them, but do not restart the application because of them. An
 * outage of the cluster would otherwise stop all applications at once.
 *
 * @param problems one sentence for each problem. For a denied permission, it names the command that grants it
 */
public record PharosHealth(List<String> problems) {
    public PharosHealth {
        problems = List.copyOf(problems);
    }

    public boolean isHealthy() {
        return problems.isEmpty();
    }

    @Override
    public String toString() {
        return isHealthy() ? "healthy" : String.join("\n", problems);
    }
}
