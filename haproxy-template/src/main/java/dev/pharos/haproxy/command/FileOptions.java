package dev.pharos.haproxy.command;

import dev.pharos.haproxy.files.StateDirectory;
import dev.pharos.haproxy.registry.RegistryCacheFiles;
import dev.pharos.haproxy.render.InputFilter;
import dev.pharos.haproxy.render.Template;
import dev.pharos.haproxy.render.TemplateRenderer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options for templates, rendered files and the state directory. */
final class FileOptions {
    private static final Path CONFIG = Path.of("/etc/haproxy/haproxy.cfg");
    private static final Path STATE = Path.of("/var/lib/haproxy-template");
    private static final Path RUN = Path.of("/run");

    @Option(
            names = "--home",
            paramLabel = "DIR",
            description = "keep the configuration, the state and the sockets in this directory")
    @Nullable
    Path home;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "HAProxy configuration file to generate (default: /etc/haproxy/haproxy.cfg)")
    @Nullable
    Path config;

    @Option(
            names = "--template",
            paramLabel = "FROM[:TO]",
            description = "render the template FROM to the file TO, which defaults to --config for the first template;"
                    + " repeatable. The first file is passed to --check")
    List<String> templates = List.of();

    @Option(names = "--set", paramLabel = "NAME=VALUE", description = "set options.NAME for the templates; repeatable")
    Map<String, String> set = Map.of();

    @Option(
            names = "--allow-raw-settings",
            split = ",",
            paramLabel = "SERVICE",
            description = "use the settings of these services without validation, including backend-lines; any user"
                    + " who can write these settings can run commands on this machine")
    List<String> rawServices = List.of();

    @Option(
            names = "--allow-raw-keys",
            split = ",",
            paramLabel = "PREFIX",
            description = "preserve line breaks in the values of keys with this prefix; any user who can write these"
                    + " keys can run commands on this machine")
    List<String> rawKeyPrefixes = List.of();

    @Option(
            names = "--state",
            paramLabel = "DIR",
            description = "directory for the generations and the local copy of the registry (default:"
                    + " /var/lib/haproxy-template)")
    @Nullable
    Path state;

    @Option(
            names = "--generations",
            paramLabel = "NUMBER",
            defaultValue = "10",
            description = "number of generations to keep for a rollback (default: ${DEFAULT-VALUE})")
    int generations = 10;

    private Path place(@Nullable Path given, String inHome, Path usual) {
        return given != null ? given : home != null ? home.resolve(inHome) : usual;
    }

    StateDirectory state() throws IOException {
        return StateDirectory.open(stateDirectory(), generations);
    }

    /** Returns the state for a command that makes no sense without an earlier run. */
    StateDirectory usedState() throws IOException {
        StateDirectory state = state();
        if (state.generationStore().all().isEmpty() && state.rejected().all().isEmpty()) {
            throw new IllegalStateException("there are no generations in " + state
                    + "; specify the --home or --state of the running haproxy-template");
        }
        return state;
    }

    /** Returns the files with the last known state of the registry; they may not exist. */
    RegistryCacheFiles cacheFiles() {
        return new RegistryCacheFiles(StateDirectory.registry(stateDirectory()));
    }

    private Path stateDirectory() {
        return place(state, "state", STATE);
    }

    Path config() {
        return place(config, "haproxy.cfg", CONFIG).toAbsolutePath();
    }

    /** Returns the default path of one of HAProxy's sockets. */
    Path socket(String name) {
        return place(null, name, RUN.resolve(name)).toAbsolutePath();
    }

    /** Returns the first rendered file, which is HAProxy's configuration by default. */
    Path first() {
        return templates().get(0).target();
    }

    TemplateRenderer renderer(String statsSocket) {
        Map<String, String> options = new HashMap<>();
        options.put("socket", statsSocket);
        options.put("state", first().resolveSibling("haproxy.state").toString());
        // The frontends of other templates may lack the rules that limit ejections.
        options.put("eject", templates.stream().allMatch(text -> text.startsWith("pharos:")) ? "on" : "off");
        options.putAll(set);
        return new TemplateRenderer(
                templates(), options, System.getenv(), new InputFilter(Set.copyOf(rawServices), rawKeyPrefixes));
    }

    /** Uses the templates of an earlier run. {@code --config} still determines the first file. */
    void restoreTemplates(List<String> saved) {
        templates = new ArrayList<>(saved);
        if (config != null) {
            templates.set(0, templates().get(0).name() + ":" + config());
        }
    }

    List<Template> templates() {
        if (templates.isEmpty()) {
            return List.of(new Template(Template.BUILT_IN + "haproxy.cfg", config()));
        }
        List<Template> given = new ArrayList<>();
        for (String text : templates) {
            int colon = text.lastIndexOf(':');
            if (colon >= (text.startsWith(Template.BUILT_IN) ? Template.BUILT_IN.length() : 0)) {
                given.add(new Template(text.substring(0, colon), Path.of(text.substring(colon + 1))));
            } else {
                given.add(
                        given.isEmpty()
                                ? new Template(text, config())
                                : given.get(0).beside(text));
            }
        }
        return given;
    }
}
