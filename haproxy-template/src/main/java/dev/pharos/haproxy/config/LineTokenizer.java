package dev.pharos.haproxy.config;

import java.util.ArrayList;
import java.util.List;

/**
 * Splits a line into words like HAProxy does: it resolves quotes and backslashes, and cuts off comments. Environment
 * variables stay as they are written, because only HAProxy knows their values.
 */
final class LineTokenizer {
    private final String line;
    private final List<String> words = new ArrayList<>();
    private final StringBuilder word = new StringBuilder();
    private boolean isInWord;
    private int next;

    private LineTokenizer(String line) {
        this.line = line;
    }

    static List<String> of(String line) {
        return new LineTokenizer(line).split();
    }

    /** Returns the start of the next line. */
    static int nextLine(String text, int at) {
        int end = text.indexOf('\n', at);
        return end < 0 ? text.length() : end + 1;
    }

    /** Returns the first word of the line that starts here, without splitting the text; empty if it is blank. */
    static String firstWord(String text, int at) {
        int start = at;
        while (start < text.length() && (text.charAt(start) == ' ' || text.charAt(start) == '\t')) {
            start++;
        }
        int end = start;
        while (end < text.length() && text.charAt(end) > ' ') {
            end++;
        }
        return text.substring(start, end);
    }

    private List<String> split() {
        while (next < line.length() && line.charAt(next) != '#') {
            take(line.charAt(next++));
        }
        end();
        return List.copyOf(words);
    }

    private void take(char letter) {
        switch (letter) {
            case ' ', '\t', '\r' -> end();
            case '\\' -> add(next < line.length() ? line.charAt(next++) : letter);
            case '\'', '"' -> quoted(letter);
            default -> add(letter);
        }
    }

    private void quoted(char quote) {
        isInWord = true;
        while (next < line.length() && line.charAt(next) != quote) {
            if (quote == '"' && line.charAt(next) == '\\' && next + 1 < line.length()) {
                next++;
            }
            add(line.charAt(next++));
        }
        next++;
    }

    private void add(char letter) {
        isInWord = true;
        word.append(letter);
    }

    private void end() {
        if (isInWord) {
            words.add(word.toString());
            word.setLength(0);
            isInWord = false;
        }
    }
}
