package dev.pharos.haproxy.render;

import dev.pharos.haproxy.config.Bind;
import dev.pharos.haproxy.files.TextFile;
import dev.pharos.haproxy.registry.RegistrySnapshot;
import io.pebbletemplates.pebble.PebbleEngine;
import io.pebbletemplates.pebble.error.AttributeNotFoundException;
import io.pebbletemplates.pebble.error.PebbleException;
import io.pebbletemplates.pebble.error.RootAttributeNotFoundException;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Renders configuration files from templates and a {@link RegistrySnapshot}.
 *
 * <p><b>Guarantee.</b> The same snapshot, files and environment have the same result. An unknown name in a template is
 * an error, and never an empty string. Templates only see what has passed the {@link InputFilter}.
 *
 * <p><b>Limit.</b> Templates are code: their authors can read every file that this process can read.
 *
 * <p>Not thread-safe.
 */
public final class TemplateRenderer {
    private static final Pattern QUOTED = Pattern.compile("\"([^\"]+)\"|\\[([^]]+)]");
    private static final Pattern TAG = Pattern.compile("\\{[{%]");

    private final List<Template> templates;
    private final Map<String, String> options;
    private final TemplateLoader files = new TemplateLoader();
    private final RegistryFunctions functions;
    private final InputFilter filter;
    private PebbleEngine engine;
    private Map<Bind, String> unavailable = Map.of();

    /**
     * Creates a renderer. Templates are loaded when they are rendered.
     *
     * @param options the values of {@code options} in templates
     * @param environment the variables for the function {@code env}
     */
    public TemplateRenderer(
            List<Template> templates,
            Map<String, String> options,
            Map<String, String> environment,
            InputFilter filter) {
        this.filter = filter;
        this.templates = List.copyOf(templates);
        this.options = Map.copyOf(options);
        this.functions = new RegistryFunctions(environment, files);
        this.engine = build();
    }

    private PebbleEngine build() {
        return new PebbleEngine.Builder()
                .loader(files)
                .strictVariables(true)
                .autoEscaping(false)
                .extension(new TemplateExtension(functions))
                .build();
    }

    /** Returns whether a template or another file has changed since it was read, so that the next result may differ. */
    public boolean isOutdated() {
        return files.haveChanged();
    }

    /**
     * Sets the addresses that HAProxy can't bind. Services that ask for one go without it.
     *
     * @param reasons the reasons by address
     */
    public void setUnavailablePorts(Map<Bind, String> reasons) {
        unavailable = Map.copyOf(reasons);
    }

    /**
     * Renders all files. Services whose port is already in use go without it.
     *
     * @throws TemplateException if a template has an error
     */
    public RenderResult render(RegistrySnapshot unchecked) {
        if (files.haveChanged()) {
            files.forget();
            engine = build();
        }
        ServiceRejections rejections = new ServiceRejections();
        RegistrySnapshot snapshot = filter.apply(unchecked, rejections);
        RenderResult renderResult = renderAll(snapshot);
        RegistrySnapshot left = snapshot;
        SortedMap<String, String> rejected = new TreeMap<>();
        // This terminates, because each iteration takes the port from at least one service that still had one.
        while (renderResult.isComplete()) {
            String config = renderResult.files().get(0).text();
            PortConflicts conflicts = PortConflicts.find(config, left, unavailable);
            if (conflicts.rejected().isEmpty()) {
                return renderResult.with(rejections.addAll(rejected), conflicts.ambiguity());
            }
            rejected.putAll(conflicts.rejected());
            left = snapshot.withoutPorts(rejected.keySet());
            renderResult = renderAll(left);
        }
        return renderResult;
    }

    private RenderResult renderAll(RegistrySnapshot snapshot) {
        functions.setSnapshot(snapshot);
        Map<Path, TextFile> texts = new LinkedHashMap<>();
        Deque<Template> left = new ArrayDeque<>(templates);
        try {
            while (!left.isEmpty()) {
                Template template = left.remove();
                // Explicitly configured templates have priority over those from renderFile.
                if (!texts.containsKey(template.target())) {
                    texts.put(template.target(), new TextFile(template.target(), render(template, snapshot)));
                    left.addAll(functions.takeRequestedTemplates());
                }
            }
        } catch (TemplateException error) {
            // Missing keys were replaced by empty strings, which may have caused the error.
            if (functions.wanted().isEmpty()) {
                throw error;
            }
        }
        return functions.wanted().isEmpty()
                ? new RenderResult(List.copyOf(texts.values()), Set.of(), functions.rejected(), Optional.empty())
                : RenderResult.incomplete(functions.wanted());
    }

    private String render(Template template, RegistrySnapshot snapshot) {
        Map<String, Object> variables = new HashMap<>();
        variables.put("options", options);
        variables.put("revision", snapshot.revision());
        variables.put("directory", String.valueOf(template.target().getParent()));
        functions.setTemplate(template);
        StringWriter text = new StringWriter();
        try {
            engine.getTemplate(template.name()).evaluate(text, variables);
        } catch (PebbleException failure) {
            throw explain(template.name(), failure);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        } catch (RuntimeException | StackOverflowError bug) {
            throw new TemplateException(template.name(), 0, 1, "the template engine failed: " + bug, "");
        }
        return TagLineTrimmer.finish(text.toString());
    }

    /** Converts an exception of the engine into one that shows the author the line and the word with the error. */
    private TemplateException explain(String template, PebbleException failure) {
        int line = Optional.ofNullable(failure.getLineNumber()).orElse(0);
        String word = word(failure);
        String file = file(Optional.ofNullable(failure.getFileName()).orElse(template), line, word);
        String source = line == 0 ? "" : files.line(file, line);
        TemplateException error =
                new TemplateException(file, line, column(source, word), describeFailure(failure), source);
        error.initCause(failure);
        return error;
    }

    /** For a block that overrides another one, the engine reports the template with the original block. */
    private String file(String named, int line, String word) {
        return line == 0 || word.isEmpty() || files.line(named, line).contains(word)
                ? named
                : files.having(word, line).orElse(named);
    }

    private static String describeFailure(PebbleException failure) {
        if (failure instanceof RootAttributeNotFoundException unknown) {
            return "unknown variable \"" + unknown.getAttributeName() + "\"";
        }
        if (failure instanceof AttributeNotFoundException unknown) {
            return "unknown attribute \"" + unknown.getAttributeName() + "\"";
        }
        return failure.getPebbleMessage();
    }

    private static String word(PebbleException failure) {
        if (failure instanceof AttributeNotFoundException unknown) {
            return unknown.getAttributeName();
        }
        Matcher quoted = QUOTED.matcher(String.valueOf(failure.getPebbleMessage()));
        return quoted.find() ? Optional.ofNullable(quoted.group(1)).orElse(quoted.group(2)) : "";
    }

    /** Returns the column of the word, or else of the first tag. */
    private static int column(String source, String word) {
        Matcher whole =
                Pattern.compile("(?<!\\w)" + Pattern.quote(word) + "(?!\\w)").matcher(source);
        if (!word.isEmpty() && whole.find()) {
            return whole.start() + 1;
        }
        Matcher tag = TAG.matcher(source);
        return tag.find() ? tag.start() + 1 : 1;
    }

    /** An error in a template. The message contains the position and the line. */
    public static final class TemplateException extends RuntimeException {
        private static final long serialVersionUID = 1;

        /**
         * Creates an exception for an error at a position.
         *
         * @param line counted from 1; 0 if it is unknown
         * @param column counted from 1
         */
        TemplateException(String file, int line, int column, String what, String source) {
            super(line == 0 ? file + ": " + what : message(file, line, column, what, source));
        }

        private static String message(String file, int line, int column, String what, String source) {
            String pointer =
                    source.substring(0, Math.min(column - 1, source.length())).replaceAll("[^\t]", " ") + "^";
            return "%s:%d:%d: %s%n%s%n%s".formatted(file, line, column, what, source, pointer);
        }
    }
}
