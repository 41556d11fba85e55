package dev.pharos.haproxy.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A {@code backend} or {@code listen} section: its servers, and the settings that apply to all of them. Its lines are
 * parsed on demand. Immutable once it is built.
 */
public final class BackendSection {
    /** Algorithms that look at all servers for each request, and therefore support dynamic servers. */
    private static final Set<String> OPEN_BALANCES = Set.of("roundrobin", "leastconn", "random");

    private static final Set<String> CLOSED_BALANCES = Set.of("static-rr", "first");

    private final String name;
    private final List<String> inherited;
    private final List<String> others = new ArrayList<>();
    private final List<String> serverLines = new ArrayList<>();
    private boolean isPlain = true;

    BackendSection(ConfigSection section, List<String> inherited) {
        this.name = section.name();
        this.inherited = inherited;
        section.lines().forEach(this::take);
    }

    private void take(String line) {
        String word = LineTokenizer.firstWord(line, 0);
        if (word.equals("server")) {
            serverLines.add(line);
        } else {
            others.add(line);
            isPlain &= !word.startsWith(".") && !(word.equals("default-server") && !serverLines.isEmpty());
        }
    }

    public String name() {
        return name;
    }

    /**
     * Returns whether all servers are unconditional and have the same defaults: there are no conditions such as
     * {@code .if}, and no {@code default-server} line follows a server.
     */
    public boolean isPlain() {
        return isPlain;
    }

    /** Returns the {@code balance} line that applies, as it is written. */
    public String balance() {
        return last("balance").map(words -> String.join(" ", words)).orElse("balance roundrobin");
    }

    /** Returns whether servers can be added at runtime. Static algorithms, such as a map-based hash, don't allow it. */
    public boolean isOpen() {
        String kind = last("balance")
                .filter(words -> words.size() > 1)
                .map(words -> words.get(1).replaceFirst("\\(.*", ""))
                .orElse("roundrobin");
        boolean isTree =
                last("hash-type").filter(words -> words.contains("consistent")).isPresent();
        return OPEN_BALANCES.contains(kind) || (isTree && !CLOSED_BALANCES.contains(kind));
    }

    private Optional<List<String>> last(String word) {
        return linesWith(word).reduce((earlier, later) -> later);
    }

    /** Returns the words of each line that starts with this word, first in the defaults and then in the section. */
    private Stream<List<String>> linesWith(String word) {
        return Stream.concat(inherited.stream(), others.stream())
                .filter(line -> LineTokenizer.firstWord(line, 0).equals(word))
                .map(LineTokenizer::of);
    }

    /** Returns the servers in the order of the text. */
    public List<ServerLine> servers() {
        return read(serverLines);
    }

    List<ServerLine> read(List<String> lines) {
        ServerLineOptions defaults = linesWith("default-server")
                .map(words -> words.subList(1, words.size()))
                .reduce(ServerLineOptions.NONE, ServerLineOptions::with, (one, other) -> other);
        return lines.stream()
                .map(line -> ServerLine.of(LineTokenizer.of(line), defaults))
                .toList();
    }

    List<String> serverLines() {
        return serverLines;
    }

    /** Returns all lines except those of servers. */
    List<String> others() {
        return others;
    }

    /** Returns whether a {@code server-template} line creates servers with the prefix of this name. */
    public boolean makes(String server) {
        return others.stream()
                .filter(line -> line.startsWith("server-template"))
                .map(LineTokenizer::of)
                .anyMatch(words -> words.size() > 1 && server.startsWith(words.get(1)));
    }
}
