package dev.pharos.haproxy.runtime;

import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A command for HAProxy with the expected response. HAProxy reports errors only as text, without a code, so the text is
 * checked.
 */
public record RuntimeCommand(String text, ExpectedResponse expected) {
    /** The response of HAProxy after success. */
    enum ExpectedResponse {
        /** Any response; the caller checks it. */
        ANY(""),
        EMPTY("^$"),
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

    /** Describes the error if this isn't the expected response. */
    Optional<String> fault(String answer) {
        if (expected.sign.matcher(answer).find()) {
            return Optional.empty();
        }
        String shown =
                answer.isEmpty() ? "(empty)" : "'" + answer.lines().findFirst().orElse("") + "'";
        return Optional.of("unexpected response from HAProxy to `" + text + "`: " + shown);
    }
}
