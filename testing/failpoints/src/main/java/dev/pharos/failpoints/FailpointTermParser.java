package dev.pharos.failpoints;

import dev.pharos.failpoints.FailpointActionChain.Condition;
import dev.pharos.failpoints.FailpointActionChain.Link;
import dev.pharos.failpoints.FailpointActionChain.Share;
import dev.pharos.failpoints.FailpointActionChain.Times;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.DoubleSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses gofail terms.
 *
 * <pre>
 *   chain  = link { "->" link }
 *   link   = { count "*" | percent "%" } action
 *   action = "off" | "panic" [ "(" value ")" ] | "sleep(" duration or milliseconds ")" | "return" [ "(" value ")" ]
 *   value  = "text" in double quotes | number | true | false
 * </pre>
 *
 * <p>Not thread-safe; used once.
 */
final class FailpointTermParser {
    private static final Pattern TIMES = Pattern.compile("(\\d{1,18})\\*");
    private static final Pattern SHARE = Pattern.compile("(\\d{1,9}(?:\\.\\d{1,9})?)%");
    private static final Pattern ACTION = Pattern.compile("(off|panic|sleep|return)\\b");
    private static final Pattern VALUE = Pattern.compile("\\((?:\"([^\"]*)\"|(-?\\d{1,18}|true|false)|)\\)");
    private static final Pattern ARROW = Pattern.compile("->");

    private final String term;
    private final DoubleSupplier random;
    private int position;

    /** @param random returns numbers from 0 (inclusive) to 1 (exclusive) */
    FailpointTermParser(String term, DoubleSupplier random) {
        this.term = term.strip();
        this.random = random;
    }

    FailpointActionChain parse() {
        List<Link> links = new ArrayList<>();
        do {
            links.add(parseLink());
        } while (next(ARROW) != null);
        if (position < term.length()) {
            throw malformed("expected -> or the end of the term");
        }
        return new FailpointActionChain(term, links);
    }

    private Link parseLink() {
        List<Condition> conditions = new ArrayList<>();
        while (true) {
            Matcher times = next(TIMES);
            Matcher share = times == null ? next(SHARE) : null;
            if (times != null) {
                conditions.add(new Times(new AtomicLong(Long.parseLong(times.group(1)))));
            } else if (share != null) {
                conditions.add(new Share(Double.parseDouble(share.group(1)) / 100, random));
            } else {
                return new Link(conditions, parseAction());
            }
        }
    }

    private FailpointAction parseAction() {
        Matcher action = next(ACTION);
        if (action == null) {
            throw malformed("expected off, panic, sleep or return");
        }
        Matcher value = next(VALUE);
        Optional<String> text = Optional.ofNullable(value).map(FailpointTermParser::textOf);
        return switch (action.group(1)) {
            case "panic" -> new FailpointAction.Panic(text);
            case "return" -> new FailpointAction.Return(text.orElse(""));
            case "sleep" ->
                new FailpointAction.Sleep(text.flatMap(SleepDuration::parse)
                        .orElseThrow(() -> malformed("expected a duration: (\"100ms\") or (100)")));
            default -> new FailpointAction.Off();
        };
    }

    private static String textOf(Matcher value) {
        String quoted = value.group(1);
        String bare = value.group(2);
        return quoted != null ? quoted : bare != null ? bare : "";
    }

    private @Nullable Matcher next(Pattern pattern) {
        Matcher matcher = pattern.matcher(term).region(position, term.length());
        if (!matcher.lookingAt()) {
            return null;
        }
        position = matcher.end();
        return matcher;
    }

    private InvalidFailpointTermException malformed(String reason) {
        return new InvalidFailpointTermException(
                "failpoint term '" + term + "', character " + (position + 1) + ": " + reason);
    }
}
