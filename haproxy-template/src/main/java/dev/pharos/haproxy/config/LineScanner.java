package dev.pharos.haproxy.config;

/** Finds lines in a text without splitting it. */
final class LineScanner {
    private LineScanner() {}

    /** Returns the start of the next line. */
    static int after(String text, int at) {
        int end = text.indexOf('\n', at);
        return end < 0 ? text.length() : end + 1;
    }

    /** Returns the first word of the line that starts here; empty if the line is blank. */
    static String firstWord(String text, int at) {
        int start = at;
        while (start < text.length() && isBlank(text.charAt(start))) {
            start++;
        }
        int end = start;
        while (end < text.length() && text.charAt(end) > ' ') {
            end++;
        }
        return text.substring(start, end);
    }

    private static boolean isBlank(char letter) {
        return letter == ' ' || letter == '\t';
    }
}
