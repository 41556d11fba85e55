package dev.pharos.haproxy.sync;

import dev.pharos.haproxy.files.ConfigValidator;
import dev.pharos.haproxy.files.GenerationStore;
import dev.pharos.haproxy.files.ShellCommand.CommandResult;
import dev.pharos.haproxy.files.TextFile;
import dev.pharos.haproxy.registry.RegistrySnapshot;
import dev.pharos.haproxy.render.RenderResult;
import dev.pharos.haproxy.render.TemplateRenderer;
import dev.pharos.haproxy.render.TemplateRenderer.TemplateException;
import dev.pharos.haproxy.sync.ServiceQuarantine.Scope;
import dev.pharos.haproxy.sync.Synchronizer.ConfigRejectedException;
import dev.pharos.haproxy.sync.Synchronizer.SyncPipeline;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Finds a configuration that the check accepts: the newest one, or else one without the changes that make it invalid.
 */
final class ValidConfigFinder {
    private static final System.Logger LOG = System.getLogger(ValidConfigFinder.class.getName());

    private final TemplateRenderer renderer;
    private final ConfigValidator validator;
    private final ServiceQuarantine quarantine;
    private final GenerationStore rejected;
    private List<TextFile> accepted = List.of();

    /** @param rejected stores configurations that were rejected */
    ValidConfigFinder(SyncPipeline pipeline, ServiceQuarantine quarantine, GenerationStore rejected) {
        this.renderer = pipeline.renderer();
        this.validator = pipeline.validator();
        this.quarantine = quarantine;
        this.rejected = rejected;
    }

    /**
     * Renders the files. A service for which the template fails is put into quarantine.
     *
     * @throws TemplateException if it also fails without the changes of the services
     */
    RenderResult render(RegistrySnapshot snapshot) throws IOException, InterruptedException {
        if (renderer.isOutdated()) {
            // The former template may have been the cause.
            quarantine.release(List.copyOf(quarantine.held().keySet()));
        }
        try {
            return renderer.render(quarantine.apply(snapshot));
        } catch (TemplateException mistake) {
            if (isolate(snapshot).isEmpty()) {
                throw mistake;
            }
            return renderer.render(quarantine.apply(snapshot));
        }
    }

    /**
     * Returns the configuration if it is valid, or else one with the services that make it invalid in quarantine.
     *
     * @param renderResult the result of {@link #render}
     * @throws ConfigRejectedException if the configuration is invalid even without the changes of the services
     */
    RenderResult validate(RegistrySnapshot snapshot, RenderResult renderResult)
            throws ConfigRejectedException, IOException, InterruptedException {
        List<TextFile> files = renderResult.files();
        if (files.equals(accepted)) {
            return renderResult;
        }
        CommandResult commandResult = renderResult.validate(validator);
        if (commandResult.isAccepted()) {
            accepted = files;
            return renderResult;
        }
        Scope scope = isolate(snapshot).orElseThrow(() -> new ConfigRejectedException(commandResult.output(), files));
        String story = "rejected the new %s of %s: %s"
                .formatted(scope.text(), quarantine.held().keySet(), commandResult.output());
        LOG.log(System.Logger.Level.WARNING, story);
        storeRejected(snapshot.revision(), story, files);
        RenderResult spared = renderer.render(quarantine.apply(snapshot));
        accepted = spared.files();
        return spared;
    }

    /** Holds back as little as makes the configuration valid. Returns which part; empty if nothing helps. */
    private Optional<Scope> isolate(RegistrySnapshot snapshot) throws IOException, InterruptedException {
        for (Scope scope : Scope.values()) {
            List<String> suspects = quarantine.suspects(snapshot, scope);
            // After a start, a mistake in a template looks like services that are all new and all invalid. They must
            // not be removed from a HAProxy that serves them.
            int limit =
                    scope == Scope.STATE && quarantine.isBlank() ? Math.min(1, suspects.size() - 1) : suspects.size();
            quarantine.hold(snapshot, suspects, scope, "");
            if (limit > 0 && check(snapshot).isAccepted() && releaseValid(snapshot, suspects, scope, limit) <= limit) {
                return Optional.of(scope);
            }
            quarantine.release(suspects);
        }
        return Optional.empty();
    }

    /** Keeps rejected files for the operator. A full disk is only logged. */
    void storeRejected(long revision, String story, List<TextFile> files) {
        try {
            rejected.add(revision, story, files);
        } catch (IOException full) {
            LOG.log(System.Logger.Level.WARNING, "cannot save the rejected configuration: {0}", full.toString());
        }
    }

    /**
     * Finds the invalid services by bisection: releases each part of the suspects with which the configuration is
     * valid. Returns how many stay in quarantine, and stops when they exceed the limit.
     */
    private int releaseValid(RegistrySnapshot snapshot, List<String> suspects, Scope scope, int limit)
            throws IOException, InterruptedException {
        quarantine.release(suspects);
        CommandResult result = check(snapshot);
        if (result.isAccepted()) {
            return 0;
        }
        quarantine.hold(snapshot, suspects, scope, result.output());
        int half = suspects.size() / 2;
        if (half == 0) {
            return 1;
        }
        int held = releaseValid(snapshot, suspects.subList(0, half), scope, limit);
        return held > limit
                ? held
                : held + releaseValid(snapshot, suspects.subList(half, suspects.size()), scope, limit - held);
    }

    private CommandResult check(RegistrySnapshot snapshot) throws IOException, InterruptedException {
        try {
            return renderer.render(quarantine.apply(snapshot)).validate(validator);
        } catch (TemplateException mistake) {
            return new CommandResult(false, String.valueOf(mistake.getMessage()));
        }
    }
}
