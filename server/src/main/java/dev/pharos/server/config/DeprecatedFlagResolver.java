package dev.pharos.server.config;

import dev.pharos.server.observation.log.LogField;
import dev.pharos.wire.internal.GoStrings;
import java.util.List;

/**
 * Maps deprecated flags to their replacements, and logs a warning for each flag that is deprecated or has no effect.
 */
final class DeprecatedFlagResolver {
    private static final String GATES = "feature-gates";

    private final FlagTable table;
    private final OptionValues values;
    private final EarlyLog log;

    DeprecatedFlagResolver(FlagTable table, OptionValues values, EarlyLog log) {
        this.table = table;
        this.values = values;
        this.log = log;
    }

    void resolve() {
        for (String name : List.copyOf(values.explicitValues().keySet())) {
            DeprecatedFlag deprecated = table.deprecated().get(name);
            Flag flag = table.current().get(name);
            if (deprecated != null) {
                replace(deprecated);
            } else if (flag != null && !flag.noEffectReason().isEmpty()) {
                warnWithoutEffect(name, flag.noEffectReason());
            }
        }
        resolveDebug();
        resolveProxy();
    }

    private void replace(DeprecatedFlag deprecated) {
        DeprecatedFlag.Replacement replacement = deprecated.replacement();
        String value = values.text(deprecated.name());
        if (!replacement.noEffectReason().isEmpty()) {
            warnWithoutEffect(deprecated.name(), replacement.noEffectReason());
        } else if (!replacement.gate().isEmpty()) {
            warnDeprecated(deprecated.name(), "--" + GATES + "=" + replacement.gate() + "=" + value);
            // Later values win, so an explicit --feature-gates overrides the deprecated flag.
            String explicitGates = values.text(GATES);
            values.setUnchecked(
                    GATES, replacement.gate() + "=" + value + (explicitGates.isEmpty() ? "" : "," + explicitGates));
        } else {
            warnDeprecated(deprecated.name(), "--" + replacement.flag());
            replaceFlag(deprecated, replacement.flag(), value);
        }
    }

    private void replaceFlag(DeprecatedFlag deprecated, String replacement, String value) {
        if (values.isSet(replacement)) {
            log.warn(
                    "flag --" + deprecated.name() + " is overridden by --" + replacement,
                    new LogField("value", values.text(replacement)));
            return;
        }
        values.setUnchecked(replacement, value);
        Flag flag = table.current().get(replacement);
        if (flag != null && !flag.noEffectReason().isEmpty()) {
            warnWithoutEffect(replacement, flag.noEffectReason());
        }
    }

    private void resolveDebug() {
        if (values.isSet(FlagTable.DEBUG)) {
            warnDeprecated(FlagTable.DEBUG, "--log-level=debug");
            if (values.isTrue(FlagTable.DEBUG) && !values.isSet("log-level")) {
                values.setUnchecked("log-level", "debug");
            }
        }
    }

    private void resolveProxy() {
        String proxy = values.text(FlagTable.PROXY);
        if (!proxy.isEmpty() && !proxy.equals("off")) {
            throw new InvalidOptionException(
                    "v2 proxy is gone, and --proxy can't be configured as " + GoStrings.quote(proxy));
        }
        if (values.isSet(FlagTable.PROXY)) {
            warnWithoutEffect(FlagTable.PROXY, "Pharos has no v2 proxy");
        }
    }

    private void warnDeprecated(String name, String instead) {
        log.warn("flag --" + name + " is deprecated; use " + instead + " instead");
    }

    private void warnWithoutEffect(String name, String reason) {
        log.warn("flag --" + name + " has no effect in Pharos: " + reason);
    }
}
