package dev.pharos.benchmarks.load;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Command line options of the form {@code --name value}. Each may occur once. */
public final class Options {
    private final Map<String, String> values;

    private Options(Map<String, String> values) {
        this.values = values;
    }

    /**
     * Reads names and values in turn.
     *
     * @throws IllegalArgumentException if a name is not in the list, or has no value
     */
    public static Options read(List<String> words, List<String> names) {
        Map<String, String> values = new HashMap<>();
        for (int i = 0; i < words.size(); i += 2) {
            String name = words.get(i).replaceFirst("^--", "");
            if (!names.contains(name)) {
                throw new IllegalArgumentException("no option is called " + words.get(i) + "; there are " + names);
            }
            if (i + 1 == words.size()) {
                throw new IllegalArgumentException(words.get(i) + " needs a value");
            }
            values.put(name, words.get(i + 1));
        }
        return new Options(values);
    }

    public boolean has(String name) {
        return values.containsKey(name);
    }

    public String text(String name, String otherwise) {
        return values.getOrDefault(name, otherwise);
    }

    public long number(String name, long otherwise) {
        try {
            return has(name) ? Long.parseLong(text(name, "")) : otherwise;
        } catch (NumberFormatException malformed) {
            throw new IllegalArgumentException("--" + name + " needs a whole number, not " + text(name, ""), malformed);
        }
    }

    /** Rejects a misspelled element of a comma-separated list, which would otherwise be ignored unnoticed. */
    public void requireAmong(String name, Collection<String> known) {
        if (has(name) && !known.containsAll(List.of(text(name, "").split(",", -1)))) {
            throw new IllegalArgumentException("--" + name + " chooses among " + known + ", not " + text(name, ""));
        }
    }

    /** Whether an option with a comma-separated list contains this element. True if the option is not given. */
    public boolean chooses(String name, String one) {
        return !has(name) || List.of(text(name, "").split(",")).contains(one);
    }
}
