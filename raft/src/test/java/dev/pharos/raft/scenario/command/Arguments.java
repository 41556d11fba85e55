package dev.pharos.raft.scenario.command;

import dev.pharos.raft.scenario.stage.ScenarioException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The arguments of a command: positional ones, and options of the form {@code name=value}. */
public final class Arguments {
    private final List<String> words = new ArrayList<>();
    private final Map<String, String> options = new HashMap<>();
    private final Set<String> asked = new HashSet<>();

    public Arguments(List<String> all) {
        for (String word : all) {
            int sign = word.indexOf('=');
            if (sign > 0) {
                options.put(word.substring(0, sign), word.substring(sign + 1));
            } else {
                words.add(word);
            }
        }
    }

    boolean has(String word) {
        return words.contains(word);
    }

    List<String> words() {
        return List.copyOf(words);
    }

    /** Returns the positional arguments from a position on. */
    List<String> from(int position) {
        return List.copyOf(words.subList(Math.min(position, words.size()), words.size()));
    }

    String word(int position) {
        if (position >= words.size()) {
            throw new ScenarioException("too few words");
        }
        return words.get(position);
    }

    long number(int position) {
        return Long.parseLong(word(position));
    }

    int count(int position, int otherwise) {
        return position < words.size() ? Integer.parseInt(words.get(position)) : otherwise;
    }

    Optional<String> option(String name) {
        asked.add(name);
        return Optional.ofNullable(options.get(name));
    }

    long option(String name, long otherwise) {
        return option(name).map(Long::valueOf).orElse(otherwise);
    }

    /** Returns the comma-separated numbers of an option, or none if it is missing. */
    long[] numbers(String name) {
        return option(name).map(Arguments::numbersIn).orElse(new long[0]);
    }

    private static long[] numbersIn(String list) {
        String[] parts = list.split(",", -1);
        long[] numbers = new long[parts.length];
        for (int i = 0; i < parts.length; i++) {
            numbers[i] = Long.parseLong(parts[i]);
        }
        return numbers;
    }

    /** Fails if there are unknown options. Otherwise a misspelt option would be ignored silently. */
    public void rejectUnknownOptions() {
        for (String name : options.keySet()) {
            if (!asked.contains(name)) {
                throw new ScenarioException("no such option: " + name);
            }
        }
    }
}
