package dev.pharos.haproxy.runtime;

import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A command for HAProxy with the expected answer. HAProxy reports errors only as text, without a code, so the text is
 * checked.
 */
public record RuntimeCommand(String text, ExpectedResponse expected) {
    /** The answer of HAProxy after success. */
    enum ExpectedResponse {
        /** Any answer; the caller checks it. */
        ANY(""),
        SILENCE("^$"),
        REGISTERED("New server registered"),
        DELETED("Server deleted"),
        ADDRESSED("changed|no need to change");

        private final Pattern sign;

        ExpectedResponse(String sign) {
            this.sign = Pattern.compile(sign);
        }
    }

    public static RuntimeCommand ask(String text) {
        return new RuntimeCommand(text, ExpectedResponse.ANY);
    }

    /** Describes the error if this isn't the expected answer. */
    Optional<String> fault(String answer) {
        if (expected.sign.matcher(answer).find()) {
            return Optional.empty();
        }
        String shown =
                answer.isEmpty() ? "nothing" : "'" + answer.lines().findFirst().orElse("") + "'";
        return Optional.of("HAProxy answered " + shown + " to `" + text + "`");
    }
}
