package dev.pharos.haproxy.runtime;

import java.util.ArrayList;
import java.util.List;

/** Splits the response to a line with several commands. Each answer ends with an empty line, and contains none. */
final class ResponseSplitter {
    private ResponseSplitter() {}

    static List<String> split(String text) {
        List<String> answers = new ArrayList<>();
        int start = 0;
        int at = 0;
        while (at < text.length()) {
            int end = text.indexOf('\n', at);
            if (end == at) {
                answers.add(text.substring(start, at).stripTrailing());
                start = at + 1;
            }
            at = end < 0 ? text.length() : end + 1;
        }
        if (start < text.length()) {
            answers.add(text.substring(start).stripTrailing());
        }
        return answers;
    }
}
