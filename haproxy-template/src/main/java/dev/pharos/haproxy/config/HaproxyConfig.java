package dev.pharos.haproxy.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A parsed HAProxy configuration, split into sections. It isn't validated: only HAProxy can do that. Sections are
 * parsed on demand, so that splitting megabytes takes milliseconds. Immutable.
 *
 * @param sections in the order of the text
 */
public record HaproxyConfig(List<ConfigSection> sections) {
    private static final Set<String> KINDS = Set.of("""
            global defaults frontend backend listen peers resolvers userlist mailers program cache
            ring http-errors fcgi-app log-forward log-profile crt-store traces acme""".split("\\s"));

    public static HaproxyConfig of(String text) {
        List<ConfigSection> sections = new ArrayList<>();
        int start = 0;
        List<String> header = List.of();
        for (int at = 0; at < text.length(); at = LineTokenizer.nextLine(text, at)) {
            if (KINDS.contains(LineTokenizer.firstWord(text, at))) {
                add(sections, new ConfigSection(text, start, at, header));
                start = at;
                header = LineTokenizer.of(
                        text.substring(at, LineTokenizer.nextLine(text, at)).strip());
            }
        }
        add(sections, new ConfigSection(text, start, text.length(), header));
        return new HaproxyConfig(List.copyOf(sections));
    }

    /** Skips the text before the first section if it has only comments. */
    private static void add(List<ConfigSection> sections, ConfigSection section) {
        if (!section.kind().isEmpty() || !section.lines().isEmpty()) {
            sections.add(section);
        }
    }

    /**
     * Returns the value of a setting in the first section of this kind that has it, such as {@code server-state-file}
     * in {@code global}.
     */
    public Optional<String> setting(String kind, String word) {
        return sections.stream()
                .filter(section -> section.kind().equals(kind))
                .flatMap(section -> section.setting(word).stream())
                .findFirst();
    }

    /** Returns the addresses on which HAProxy accepts connections. */
    public List<Bind> binds() {
        return sections.stream().flatMap(section -> Bind.of(section).stream()).toList();
    }

    /** Returns all sections with servers for clients, with the defaults that apply to them. */
    public List<BackendSection> backends() {
        List<BackendSection> backends = new ArrayList<>();
        for (int place = 0; place < sections.size(); place++) {
            if (sections.get(place).isProxy()) {
                backends.add(backend(place));
            }
        }
        return backends;
    }

    BackendSection backend(int place) {
        return new BackendSection(sections.get(place), inherited(place));
    }

    /** Returns the lines of the {@code defaults} section that it names, or of the last one before it. */
    private List<String> inherited(int place) {
        Optional<String> named = sections.get(place).from();
        boolean asks = named.isPresent() || !sections.get(place).kind().equals("defaults");
        for (int before = place - 1; asks && before >= 0; before--) {
            ConfigSection section = sections.get(before);
            if (section.kind().equals("defaults")
                    && named.map(section.name()::equals).orElse(true)) {
                List<String> lines = new ArrayList<>(inherited(before));
                lines.addAll(section.lines());
                return lines;
            }
        }
        return List.of();
    }
}
