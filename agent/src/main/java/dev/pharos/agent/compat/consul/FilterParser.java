package dev.pharos.agent.compat.consul;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import dev.pharos.agent.compat.HttpStatusException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses the parameter {@code filter}. All of Consul's operators are supported except {@code matches}, whose patterns
 * could keep the agent busy indefinitely. A selector that leads through a list matches if it does so for one of its
 * items.
 */
final class FilterParser {
    private static final Pattern TOKEN =
            Pattern.compile("\\s*+(==|!=|[()\\[\\]]|\"(?:[^\"\\\\]++|\\\\.)*+\"|`[^`]*+`|[\\w./-]++)\\s*+");
    private static final int MAX_TOKENS = 200;

    private final Deque<String> tokens = new ArrayDeque<>();
    private final JsonObject sample;

    /** What an operator does with the selected value, which is null if a map lacks the key. */
    private interface Comparison extends Predicate<@Nullable JsonElement> {}

    private FilterParser(JsonObject sample) {
        this.sample = sample;
    }

    /** @param sample has all fields, an item in each list, and a field {@code *} in each map that takes any key */
    static Predicate<JsonObject> parse(String text, JsonObject sample) {
        FilterParser parser = new FilterParser(sample);
        Matcher token = TOKEN.matcher(text);
        for (int at = 0; at < text.length(); at = token.end()) {
            require(token.region(at, text.length()).lookingAt(), "syntax error at character " + (at + 1));
            parser.tokens.add(token.group(1));
        }
        require(parser.tokens.size() <= MAX_TOKENS, "the expression has more than " + MAX_TOKENS + " tokens");
        Predicate<JsonObject> filter = parser.disjunction();
        require(parser.tokens.isEmpty(), "expected \"and\" or \"or\" before " + parser.tokens.peek());
        return filter;
    }

    private static void require(boolean holds, String problem) {
        HttpStatusException.require(holds, "Invalid filter: " + problem);
    }

    private boolean take(String expected) {
        return expected.equals(tokens.peek()) && tokens.remove(expected);
    }

    private Predicate<JsonObject> disjunction() {
        Predicate<JsonObject> first = conjunction();
        return take("or") ? first.or(disjunction()) : first;
    }

    private Predicate<JsonObject> conjunction() {
        Predicate<JsonObject> first = negation();
        return take("and") ? first.and(conjunction()) : first;
    }

    private Predicate<JsonObject> negation() {
        if (take("not")) {
            return negation().negate();
        }
        if (take("(")) {
            Predicate<JsonObject> inner = disjunction();
            require(take(")"), "missing closing parenthesis");
            return inner;
        }
        return match();
    }

    private Predicate<JsonObject> match() {
        List<String> left = operand();
        if (take("==")) {
            return compare(left, equalTo(value(operand())), false, false);
        } else if (take("!=")) {
            return compare(left, equalTo(value(operand())), true, false);
        } else if (take("is")) {
            boolean isNegated = take("not");
            require(take("empty"), "\"is\" must be followed by \"empty\" or \"not empty\"");
            return compare(left, FilterParser::isEmpty, isNegated, true);
        }
        boolean isNegated = take("not");
        if (take("in")) {
            return compare(operand(), containing(value(left)), isNegated, true);
        }
        require(take("contains"), "expected ==, !=, in, contains and is empty, not " + tokens.peek());
        return compare(left, containing(value(operand())), isNegated, true);
    }

    /** Returns a word or a string, and the keys in brackets after it, as they are written. */
    private List<String> operand() {
        List<String> parts = new ArrayList<>(List.of(word()));
        while (take("[")) {
            parts.add(word());
            require(take("]"), "missing closing bracket");
        }
        return parts;
    }

    private String word() {
        require(!tokens.isEmpty() && !tokens.element().matches("[=!]=|[()\\[\\]]"), "a selector or a value is missing");
        return tokens.remove();
    }

    private static String value(List<String> operand) {
        require(operand.size() == 1, "a value cannot be followed by brackets");
        return unquote(operand.get(0));
    }

    private static String unquote(String word) {
        try {
            return word.startsWith("\"") ? JsonParser.parseString(word).getAsString() : word.replace("`", "");
        } catch (JsonParseException malformed) {
            throw new HttpStatusException(400, "Invalid filter: " + word + " contains an invalid escape sequence");
        }
    }

    private Predicate<JsonObject> compare(
            List<String> selector, Comparison comparison, boolean isNegated, boolean takesCollections) {
        List<String> path = new ArrayList<>(List.of(selector.get(0).split("\\.", -1)));
        selector.stream().skip(1).map(FilterParser::unquote).forEach(path::add);
        JsonElement kind = sample;
        for (String name : path) {
            JsonElement parent = kind.isJsonArray() ? kind.getAsJsonArray().get(0) : kind;
            kind = parent instanceof JsonObject object ? object.get(object.has("*") ? "*" : name) : null;
            if (kind == null) {
                throw new HttpStatusException(
                        400, "Invalid filter: Selector \"" + String.join(".", path) + "\" is not valid");
            }
        }
        boolean fits = kind.isJsonPrimitive()
                ? !takesCollections || kind.getAsJsonPrimitive().isString()
                : takesCollections;
        require(fits, "the operator cannot be applied to the selector " + String.join(".", path));
        return item -> matches(item, path, value -> comparison.test(value) != isNegated);
    }

    private static boolean matches(@Nullable JsonElement value, List<String> path, Comparison comparison) {
        if (path.isEmpty() || value == null) {
            return comparison.test(value);
        }
        return value.isJsonArray()
                ? value.getAsJsonArray().asList().stream().anyMatch(item -> matches(item, path, comparison))
                : matches(value.getAsJsonObject().get(path.get(0)), path.subList(1, path.size()), comparison);
    }

    private static Comparison equalTo(String expected) {
        return value -> value != null && value.getAsString().equals(expected);
    }

    private static Comparison containing(String part) {
        return value -> value != null
                && (value.isJsonArray()
                        ? value.getAsJsonArray().contains(new JsonPrimitive(part))
                        : value.isJsonObject()
                                ? value.getAsJsonObject().has(part)
                                : value.getAsString().contains(part));
    }

    private static boolean isEmpty(@Nullable JsonElement value) {
        return value == null || Set.of("[]", "{}", "\"\"").contains(value.toString());
    }
}
