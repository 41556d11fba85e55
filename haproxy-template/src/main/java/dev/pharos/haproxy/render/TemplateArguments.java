package dev.pharos.haproxy.render;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The arguments of a call to a function or filter of the {@link TemplateExtension}. */
record TemplateArguments(@Nullable Object input, Map<String, @Nullable Object> given) {
    Optional<Object> value(String name) {
        return Optional.ofNullable(given.get(name));
    }

    Optional<String> optional(String name) {
        return value(name).map(Object::toString);
    }

    String text(String name) {
        return optional(name)
                .orElseThrow(() -> new IllegalArgumentException("the argument \"" + name + "\" is missing"));
    }

    int number(String name, int otherwise) {
        return value(name).map(number -> Integer.parseInt(number.toString())).orElse(otherwise);
    }

    /** Returns the named arguments, such as {@code zone="a"}. */
    Map<String, String> conditions() {
        Map<String, String> named = new LinkedHashMap<>();
        given.forEach((name, value) -> {
            if (!Character.isDigit(name.charAt(0))) {
                named.put(name, String.valueOf(value));
            }
        });
        return named;
    }
}
