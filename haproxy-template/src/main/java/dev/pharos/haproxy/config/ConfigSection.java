package dev.pharos.haproxy.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A section of a configuration: a line such as {@code backend orders}, and everything up to the next such line.
 * Immutable.
 */
public final class ConfigSection {
    private final String text;
    private final int start;
    private final int end;
    private final List<String> header;

    /**
     * Creates a section that is a part of the text.
     *
     * @param header the words of its first line; empty for the text before the first section
     */
    ConfigSection(String text, int start, int end, List<String> header) {
        this.text = text;
        this.start = start;
        this.end = end;
        this.header = header;
    }

    /** Returns the keyword of the section, such as {@code backend}. */
    String kind() {
        return header.isEmpty() ? "" : header.get(0);
    }

    /** Returns the name; empty for sections without one. */
    public String name() {
        return header.size() < 2 || header.get(1).equals("from") ? "" : header.get(1);
    }

    /** Returns the section's name for messages, such as {@code backend orders}. */
    public String label() {
        return header.isEmpty() ? "the text before the first section" : (kind() + " " + name()).strip();
    }

    /** Returns the name of the {@code defaults} section that it refers to. */
    Optional<String> from() {
        int from = header.lastIndexOf("from");
        return from > 0 && from + 1 < header.size() ? Optional.of(header.get(from + 1)) : Optional.empty();
    }

    List<String> header() {
        return header;
    }

    /**
     * Returns whether its servers get requests of clients. Servers of other sections, such as {@code peers}, can't be
     * changed at runtime.
     */
    boolean isProxy() {
        return kind().equals("backend") || kind().equals("listen");
    }

    boolean hasSameText(ConfigSection other) {
        // The JVM compares whole strings many bytes at a time, but regions of strings one by one.
        return end - start == other.end - other.start
                && text.substring(start, end).equals(other.text.substring(other.start, other.end));
    }

    /** Returns the lines after the first one, without comments, blank lines and indentation. */
    public List<String> lines() {
        List<String> lines = new ArrayList<>();
        int at = header.isEmpty() ? start : LineTokenizer.nextLine(text, start);
        while (at < end) {
            int next = LineTokenizer.nextLine(text, at);
            String line = text.substring(at, next).strip();
            if (!line.isEmpty() && line.charAt(0) != '#') {
                lines.add(line);
            }
            at = next;
        }
        return lines;
    }

    /** Returns the second word of the first line that starts with this word. */
    public Optional<String> setting(String word) {
        return lines().stream()
                .map(LineTokenizer::of)
                .filter(words -> words.size() > 1 && words.get(0).equals(word))
                .map(words -> words.get(1))
                .findFirst();
    }

    @Override
    public String toString() {
        return label();
    }
}
