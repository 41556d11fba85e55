package dev.pharos.haproxy.render;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.ToNumberPolicy;
import io.pebbletemplates.pebble.extension.AbstractExtension;
import io.pebbletemplates.pebble.extension.Filter;
import io.pebbletemplates.pebble.extension.Function;
import java.util.Map;
import java.util.Objects;

/**
 * The functions and filters for templates, in addition to those of the engine. {@code docs/use/haproxy.md} describes
 * them.
 */
final class TemplateExtension extends AbstractExtension {
    private static final Gson JSON = new GsonBuilder()
            .disableHtmlEscaping()
            .setObjectToNumberStrategy(ToNumberPolicy.LONG_OR_DOUBLE)
            .create();

    private final RegistryFunctions functions;

    TemplateExtension(RegistryFunctions functions) {
        this.functions = functions;
    }

    @Override
    public Map<String, Function> getFunctions() {
        return Map.ofEntries(
                Map.entry("services", TemplateFunction.of(functions::services)),
                Map.entry("instances", TemplateFunction.of(functions::instances)),
                Map.entry("setting", TemplateFunction.of(functions::setting, "service", "name", "otherwise")),
                Map.entry("slots", TemplateFunction.of(functions::slots, "service", "step")),
                Map.entry("routes", TemplateFunction.of(functions::routes)),
                Map.entry("renderFile", TemplateFunction.of(functions::renderFile, "template")),
                Map.entry("key", TemplateFunction.of(functions::key, "name")),
                Map.entry("keyOr", TemplateFunction.of(functions::keyOr, "name", "otherwise")),
                Map.entry("tree", TemplateFunction.of(functions::tree, "prefix")),
                Map.entry("env", TemplateFunction.of(functions::env, "name", "otherwise")),
                Map.entry("file", TemplateFunction.of(functions::file, "path")),
                Map.entry("json", TemplateFunction.of(given -> readJson(given.text("text")), "text")),
                Map.entry(
                        "grpcCheck",
                        TemplateFunction.of(
                                given -> GrpcTcpCheck.lines(
                                        given.optional("service").orElse("")),
                                "service")));
    }

    @Override
    public Map<String, Filter> getFilters() {
        return Map.of(
                "sort", TemplateFunction.of(ListFilters::sort, "by"),
                "where", TemplateFunction.of(ListFilters::where, "name", "value"),
                "group", TemplateFunction.of(ListFilters::group, "by"),
                "json", TemplateFunction.of(given -> JSON.toJson(given.input())),
                "hash", TemplateFunction.of(given -> SafeNames.hash(text(given))),
                "word", TemplateFunction.of(given -> SafeNames.of(text(given))),
                "indent", TemplateFunction.of(given -> indent(text(given), given.number("blanks", 4)), "blanks"),
                "regexReplace",
                        TemplateFunction.of(
                                given -> text(given).replaceAll(given.text("pattern"), given.text("by")),
                                "pattern",
                                "by"));
    }

    private static String text(TemplateArguments given) {
        return String.valueOf(given.input());
    }

    private static Object readJson(String text) {
        return Objects.requireNonNullElse(JSON.fromJson(text, Object.class), "");
    }

    /** Indents all lines except empty ones. */
    private static String indent(String text, int blanks) {
        return text.replaceAll("(?m)^(?=.)", " ".repeat(blanks));
    }
}
