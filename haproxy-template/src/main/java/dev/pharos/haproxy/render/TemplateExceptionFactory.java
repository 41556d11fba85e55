package dev.pharos.haproxy.render;

import io.pebbletemplates.pebble.error.AttributeNotFoundException;
import io.pebbletemplates.pebble.error.PebbleException;
import io.pebbletemplates.pebble.error.RootAttributeNotFoundException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Converts exceptions of the template engine into ones that show the author the line and the word with the error. */
final class TemplateExceptionFactory {
    private static final Pattern QUOTED = Pattern.compile("\"([^\"]+)\"|\\[([^]]+)]");
    private static final Pattern TAG = Pattern.compile("\\{[{%]");

    private final TemplateLoader files;

    TemplateExceptionFactory(TemplateLoader files) {
        this.files = files;
    }

    TemplateException explain(String template, PebbleException failure) {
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
            return "nothing is called \"" + unknown.getAttributeName() + "\" here";
        }
        if (failure instanceof AttributeNotFoundException unknown) {
            return "there is no \"" + unknown.getAttributeName() + "\" in it";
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
}
