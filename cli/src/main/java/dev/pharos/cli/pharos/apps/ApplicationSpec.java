package dev.pharos.cli.pharos.apps;

import dev.pharos.formats.internal.ApplicationKeys;
import dev.pharos.formats.internal.ApplicationRole;
import dev.pharos.formats.internal.ApplicationRole.Grant;
import dev.pharos.formats.internal.ApplicationRole.Preset;
import dev.pharos.wire.proto.authpb.Permission;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/**
 * What an operator wants an application to be allowed, from flags or from a file.
 *
 * @param preset empty for a service, or for an existing application that keeps its preset
 */
record ApplicationSpec(String name, Optional<Preset> preset, Map<Grant, List<String>> grants) {
    private static final String NAME = "[A-Za-z0-9][A-Za-z0-9._-]{0,99}";

    /** A file named application-NAME.yml is a profile of the shared configuration. */
    private static final String RESERVED = "root|guest|" + ApplicationKeys.DEFAULT_NAME + "|application(-.*)?";

    /** @throws IllegalArgumentException if a name is invalid, or a prefix has another owner */
    ApplicationSpec {
        requireName(name);
        if (name.matches(RESERVED)) {
            throw new IllegalArgumentException("the name " + name + " is reserved; choose another application name");
        }
        grants.forEach((grant, values) -> values.forEach(value -> check(grant, value)));
        if (preset.equals(Optional.of(Preset.PIPELINE))
                && grants.getOrDefault(Grant.CONFIGURES, List.of()).isEmpty()) {
            throw new IllegalArgumentException(
                    "the pipeline " + name + " must name its applications, as in: --configures orders");
        }
    }

    private static void requireName(String name) {
        if (!name.matches(NAME)) {
            throw new IllegalArgumentException("\"" + name
                    + "\" is not a valid name; use up to 100 letters, digits, dots, hyphens and underscores");
        }
    }

    private static void check(Grant grant, String value) {
        if (grant != Grant.KEYS && grant != Grant.READS) {
            if (grant != Grant.CALLS || !value.equals(ApplicationRole.ALL_SERVICES)) {
                requireName(value);
            }
            return;
        }
        if (value.isEmpty()) {
            throw new IllegalArgumentException(
                    "a prefix in " + grant.label() + " is empty, which would cover all keys");
        }
        for (String managed : ApplicationRole.MANAGED_PREFIXES) {
            boolean overlaps = managed.startsWith(value) || value.startsWith(managed);
            if (overlaps && grant == Grant.KEYS) {
                throw new IllegalArgumentException("the prefix " + value + " overlaps " + managed
                        + ", whose keys have owners; use shares, registers or configures instead of keys");
            }
            if (overlaps && !value.endsWith("/")) {
                throw new IllegalArgumentException(
                        "the prefix " + value + " would also cover longer names; end it with a slash");
            }
        }
    }

    static Preset presetNamed(String label) {
        return named("preset", label, Preset.values(), Preset::label);
    }

    private static <T> T named(String what, Object label, T[] all, Function<T, String> labelOf) {
        return Stream.of(all)
                .filter(each -> labelOf.apply(each).equals(label))
                .findAny()
                .orElseThrow(() -> new IllegalArgumentException("unknown " + what + " \"" + label + "\"; use one of "
                        + Stream.of(all).map(labelOf).toList()));
    }

    /** Reads the file of {@code pharos apps apply}. */
    static List<ApplicationSpec> readAll(Path file) throws IOException {
        try {
            Object document = new Load(LoadSettings.builder().build()).loadFromString(Files.readString(file));
            if (!(document instanceof Map<?, ?> top
                    && top.size() == 1
                    && top.get("applications") instanceof Map<?, ?> all)) {
                throw new IllegalArgumentException(
                        "expected the single field \"applications\", with one entry for each name");
            }
            return all.entrySet().stream()
                    .map(each ->
                            parse(String.valueOf(each.getKey()), Objects.requireNonNullElse(each.getValue(), Map.of())))
                    .toList();
        } catch (YamlEngineException | IllegalArgumentException invalid) {
            throw new IllegalArgumentException(
                    "nothing was changed, because " + file + " is invalid: " + invalid.getMessage(), invalid);
        }
    }

    private static ApplicationSpec parse(String name, Object entry) {
        if (!(entry instanceof Map<?, ?> fields)) {
            throw new IllegalArgumentException(name + " must have fields, such as: calls: [stock]");
        }
        Map<Grant, List<String>> grants = new EnumMap<>(Grant.class);
        fields.forEach((field, value) -> {
            if (!"preset".equals(field)) {
                Stream<?> values = value instanceof List<?> list ? list.stream() : Stream.ofNullable(value);
                grants.put(
                        named("field", field, Grant.values(), Grant::label),
                        values.map(each -> Objects.toString(each, "")).toList());
            }
        });
        return new ApplicationSpec(
                name, Optional.ofNullable(fields.get("preset")).map(label -> presetNamed(label.toString())), grants);
    }

    /** Returns the permissions of the preset and the grants, together with some that the role is to keep. */
    List<Permission> permissions(List<Permission> kept, boolean isNew) {
        ApplicationRole role = new ApplicationRole(new ApplicationKeys(name), kept);
        if (preset.isPresent() || isNew) {
            role.add(preset.orElse(Preset.SERVICE));
        }
        for (Grant grant : Grant.values()) {
            grants.getOrDefault(grant, List.of()).forEach(value -> role.add(grant, value));
        }
        // The sites also apply to the services and the configuration that were added after them.
        ApplicationRole.valuesOf(Grant.SITES, role.permissions()).forEach(site -> role.add(Grant.SITES, site));
        return role.permissions();
    }
}
