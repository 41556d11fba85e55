package dev.pharos.haproxy.render;

import dev.pharos.haproxy.files.ConfigValidator;
import dev.pharos.haproxy.files.ShellCommand.CommandResult;
import dev.pharos.haproxy.files.TextFile;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The rendered files of one snapshot. Immutable.
 *
 * @param files the files in the order of the templates, followed by those from {@code renderFile}; empty while keys are
 *     missing
 * @param wanted the prefixes of keys that the templates read, but that the snapshot doesn't cover
 * @param rejected by service, what was denied to the service and why
 * @param ambiguity describes two sections of HAProxy's configuration that bind the same address; if present, the files
 *     must not be used
 */
public record RenderResult(
        List<TextFile> files, Set<String> wanted, SortedMap<String, String> rejected, Optional<String> ambiguity) {
    public RenderResult {
        files = List.copyOf(files);
        wanted = Set.copyOf(wanted);
        rejected = Collections.unmodifiableSortedMap(new TreeMap<>(rejected));
    }

    /** Returns a result without files. Render again with a snapshot that covers these prefixes. */
    static RenderResult incomplete(Set<String> wanted) {
        return new RenderResult(List.of(), wanted, new TreeMap<>(), Optional.empty());
    }

    public boolean isComplete() {
        return wanted.isEmpty();
    }

    /** Validates the files. Two sections with the same address are rejected here, because HAProxy accepts them. */
    public CommandResult validate(ConfigValidator validator) throws IOException, InterruptedException {
        return ambiguity.isPresent() ? new CommandResult(false, ambiguity.get()) : validator.validate(files);
    }

    /** Returns a copy with further rejections, and with the result of the search for port conflicts. */
    RenderResult with(ServiceRejections more, Optional<String> ambiguous) {
        return new RenderResult(files, wanted, more.addAll(rejected).toMap(), ambiguous);
    }
}
