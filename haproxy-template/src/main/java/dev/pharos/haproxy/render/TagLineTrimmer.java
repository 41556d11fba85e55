package dev.pharos.haproxy.render;

/**
 * Controls line breaks around template tags: a tag on its own line leaves no empty line, and all other line breaks
 * stay. The template engine removes the line break after every tag, unless there is a marker between them.
 */
final class TagLineTrimmer {
    /** The marker. The engine treats it as white space and can still trim it, and it doesn't occur in texts. */
    private static final char MARK = '\u001F';

    private final String text;
    private final StringBuilder result;
    /** The end of the text that is already in the result. */
    private int done;

    private TagLineTrimmer(String text) {
        this.text = text;
        this.result = new StringBuilder(text.length() + 64);
    }

    /** Prepares a template for the engine. Line numbers stay the same. */
    static String prepare(String template) {
        return new TagLineTrimmer(template).prepare();
    }

    /** Removes the markers from a rendered text. */
    static String finish(String rendered) {
        return rendered.indexOf(MARK) < 0 ? rendered : rendered.replace(String.valueOf(MARK), "");
    }

    private String prepare() {
        for (int open = nextTag(0); open >= 0; open = nextTag(done)) {
            int end = endOfTag(open);
            if (end < 0) {
                break;
            }
            int behind = skipBlanks(end);
            int before = lineStartBefore(open);
            boolean endsLine = behind == text.length() || isLineBreak(behind);
            if (endsLine && before >= 0 && text.charAt(open + 1) != '{') {
                result.append(text, done, before).append(text, open, end);
                done = behind;
            } else {
                result.append(text, done, end);
                done = end;
                if (end < text.length() && isLineBreak(end) && text.charAt(end - 3) != '-') {
                    result.append(MARK);
                }
            }
        }
        return result.append(text, done, text.length()).toString();
    }

    private int nextTag(int from) {
        for (int at = text.indexOf('{', from); at >= 0 && at + 1 < text.length(); at = text.indexOf('{', at + 1)) {
            char second = text.charAt(at + 1);
            if (second == '{' || second == '%' || second == '#') {
                return at;
            }
        }
        return -1;
    }

    private int endOfTag(int open) {
        char kind = text.charAt(open + 1);
        if (kind == '#') {
            int close = text.indexOf("#}", open + 2);
            return close < 0 ? -1 : close + 2;
        }
        String closing = kind == '{' ? "}}" : "%}";
        char quote = 0;
        for (int at = open + 2; at < text.length(); at++) {
            char letter = text.charAt(at);
            if (quote != 0) {
                at += letter == '\\' ? 1 : 0;
                quote = letter == quote ? 0 : quote;
            } else if (text.startsWith(closing, at)) {
                return at + 2;
            } else if (letter == '"' || letter == '\'') {
                quote = letter;
            }
        }
        return -1;
    }

    private boolean isLineBreak(int at) {
        return text.charAt(at) == '\n' || text.charAt(at) == '\r';
    }

    private boolean isBlank(int at) {
        return text.charAt(at) == ' ' || text.charAt(at) == '\t';
    }

    private int skipBlanks(int from) {
        int at = from;
        while (at < text.length() && isBlank(at)) {
            at++;
        }
        return at;
    }

    /** Returns the start of the line; -1 if there is other text before the tag. */
    private int lineStartBefore(int open) {
        int at = open;
        while (at > done && isBlank(at - 1)) {
            at--;
        }
        return at == 0 || isLineBreak(at - 1) ? at : -1;
    }
}
