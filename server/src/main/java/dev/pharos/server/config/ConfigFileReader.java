package dev.pharos.server.config;

import dev.pharos.server.config.ConfigReader.ConfigExitException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.common.ScalarStyle;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;

/**
 * Reads options from a YAML or JSON file. Unknown keys are ignored, {@code null} keeps the default, and a value whose
 * type doesn't match its flag is an error.
 */
record ConfigFileReader(FlagTable table, OptionValues values, Path file) {
    /** Stands for the directory of the file. As in etcd, a relative path refers to the working directory. */
    private static final String DIRECTORY = "${config-dir}";

    /**
     * Sets every option that the file contains.
     *
     * @throws InvalidOptionException if the file can't be read or a value is invalid
     */
    void read() {
        Node root = compose(content(file)).orElse(null);
        if (root == null || YamlValueReader.isNull(root)) {
            return;
        }
        if (!(root instanceof MappingNode mapping)) {
            throw YamlValueReader.mismatch(YamlValueReader.describe(root), "", "embed.configYAML");
        }
        for (Flag flag : table.current().values()) {
            if (!flag.fileKey().isEmpty()) {
                readKey(mapping, flag.fileKey(), flag.name(), flag.flagType());
            }
        }
        for (DeprecatedFlag flag : table.deprecated().values()) {
            if (flag.flagType() != FlagType.IGNORED && flag.noEffectReason().isEmpty()) {
                readKey(mapping, flag.name(), flag.name(), flag.flagType());
            }
        }
        readKey(mapping, FlagTable.PROXY, FlagTable.PROXY, FlagType.TEXT);
        readKey(mapping, FlagTable.DEBUG, FlagTable.DEBUG, FlagType.BOOL);
    }

    private static String content(Path path) {
        try {
            return Files.readString(path, StandardCharsets.UTF_8);
        } catch (NoSuchFileException e) {
            throw new InvalidOptionException("open " + path + ": no such file or directory");
        } catch (AccessDeniedException e) {
            throw new InvalidOptionException("open " + path + ": permission denied");
        } catch (IOException e) {
            throw new InvalidOptionException(
                    "open " + path + ": " + (Files.isDirectory(path) ? "is a directory" : e.getMessage()));
        }
    }

    private static Optional<Node> compose(String text) {
        try {
            LoadSettings settings =
                    LoadSettings.builder().setAllowDuplicateKeys(true).build();
            return new Compose(settings).composeString(text);
        } catch (MarkedYamlEngineException e) {
            // The parser's message quotes the line, and would reveal a password that begins with * as an alias.
            throw new InvalidOptionException("error converting YAML to JSON: yaml: "
                    + e.getProblemMark()
                            .map(mark -> "line " + (mark.getLine() + 1) + ": ")
                            .orElse("")
                    + e.getProblem().replaceFirst("(?<=undefined alias).*", ""));
        } catch (YamlEngineException e) {
            throw new InvalidOptionException("error converting YAML to JSON: yaml: " + e.getMessage());
        }
    }

    private void readKey(MappingNode root, String path, String flag, FlagType flagType) {
        MappingNode mapping = root;
        String[] parts = path.split("\\.", -1);
        for (int i = 0; i < parts.length; i++) {
            Node value = find(mapping, parts[i]);
            if (value == null || YamlValueReader.isNull(value)) {
                return;
            }
            if (i == parts.length - 1) {
                String directory = String.valueOf(file.toAbsolutePath().getParent());
                set(flag, flagType, YamlValueReader.read(value, path, flagType).replace(DIRECTORY, directory));
            } else if (value instanceof MappingNode nested) {
                mapping = nested;
            } else {
                throw YamlValueReader.mismatch(YamlValueReader.describe(value), parts[i], sectionType(parts[0]));
            }
        }
    }

    private static String sectionType(String section) {
        return section.endsWith("transport-security") ? "embed.securityConfig" : "struct";
    }

    /** The value of a key; the last one if the key occurs more than once. */
    private static @Nullable Node find(MappingNode mapping, String key) {
        Node found = null;
        for (NodeTuple tuple : mapping.getValue()) {
            if (tuple.getKeyNode() instanceof ScalarNode name && name.getValue().equals(key)) {
                found = tuple.getValueNode();
            }
        }
        return found;
    }

    private void set(String flag, FlagType flagType, String value) {
        if (flagType == FlagType.URLS) {
            setUrls(flag, value);
        } else if (flagType == FlagType.ORIGINS || flagType == FlagType.GATES) {
            values.set(flag, value);
        } else if (!value.isEmpty() || !flagType.fileType().equals("string")) {
            values.setUnchecked(flag, value);
        }
    }

    private void setUrls(String flag, String value) {
        if (value.isEmpty()) {
            return;
        }
        try {
            values.set(flag, value);
        } catch (InvalidOptionException e) {
            String text = "unexpected error setting up " + flag + ": " + e.text() + "\n";
            throw new ConfigExitException(new ConfigResult.Failure(1, text, List.of()));
        }
    }

    /**
     * Converts a YAML value to the text that its flag would have on the command line. Types follow YAML 1.1 and Go's
     * typed decoding: a number is valid as a string, but a string isn't valid as a number, and a duration is a number
     * of nanoseconds.
     */
    private static final class YamlValueReader {
        private static final Pattern INTEGER = Pattern.compile("[+-]?[0-9][0-9_]*|0[xX][0-9a-fA-F_]+|0o[0-7]+");
        private static final Pattern NUMBER = Pattern.compile("[+-]?([0-9]+\\.?[0-9]*|\\.[0-9]+)([eE][+-]?[0-9]+)?");
        private static final Pattern TRUE = Pattern.compile("y|Y|yes|Yes|YES|true|True|TRUE|on|On|ON");
        private static final Pattern FALSE = Pattern.compile("n|N|no|No|NO|false|False|FALSE|off|Off|OFF");
        private static final Pattern NULL = Pattern.compile("|~|null|Null|NULL");

        static boolean isNull(Node node) {
            return node instanceof ScalarNode scalar && isPlain(scalar) && matches(NULL, scalar);
        }

        static String read(Node node, String path, FlagType flagType) {
            if (flagType == FlagType.LIST) {
                if (node instanceof SequenceNode sequence) {
                    return sequence.getValue().stream()
                            .map(item -> read(item, path, FlagType.TEXT))
                            .collect(Collectors.joining(","));
                }
                throw mismatch(describe(node), path, flagType.fileType());
            }
            if (!(node instanceof ScalarNode scalar)) {
                throw mismatch(describe(node), path, flagType.fileType());
            }
            return switch (flagType) {
                case BOOL -> bool(scalar, path);
                case DURATION -> integer(scalar, path, flagType) + "ns";
                case INT, INT64, UINT, UINT32, UINT64 -> integer(scalar, path, flagType);
                default -> scalar.getValue();
            };
        }

        private static String bool(ScalarNode scalar, String path) {
            if (isPlain(scalar) && matches(TRUE, scalar)) {
                return "true";
            }
            if (isPlain(scalar) && matches(FALSE, scalar)) {
                return "false";
            }
            throw mismatch(describe(scalar), path, FlagType.BOOL.fileType());
        }

        private static String integer(ScalarNode scalar, String path, FlagType flagType) {
            if (!isPlain(scalar) || !matches(INTEGER, scalar)) {
                throw mismatch(describe(scalar), path, flagType.fileType());
            }
            String text = scalar.getValue().replace("_", "");
            try {
                return String.valueOf((flagType == FlagType.DURATION ? FlagType.INT64 : flagType).parseInteger(text));
            } catch (InvalidOptionException e) {
                throw mismatch(describe(scalar), path, flagType.fileType());
            }
        }

        /** The kind of a value, in the words of Go's JSON decoder; includes the value if it is a number. */
        static String describe(Node node) {
            if (node instanceof MappingNode) {
                return "object";
            }
            if (node instanceof SequenceNode) {
                return "array";
            }
            ScalarNode scalar = (ScalarNode) node;
            if (!isPlain(scalar)) {
                return "string";
            }
            if (matches(TRUE, scalar) || matches(FALSE, scalar)) {
                return "bool";
            }
            return matches(INTEGER, scalar) || matches(NUMBER, scalar) ? "number " + scalar.getValue() : "string";
        }

        static InvalidOptionException mismatch(String found, String path, String type) {
            // Go includes the number in the message only if the target type is numeric.
            boolean expectsNumber = type.contains("int") || type.equals("time.Duration");
            String shown = found.startsWith("number ") && !expectsNumber ? "number" : found;
            String target = path.isEmpty() ? "value" : "struct field configYAML." + path;
            return new InvalidOptionException("error unmarshaling JSON: while decoding JSON: json: cannot unmarshal "
                    + shown + " into Go " + target + " of type " + type);
        }

        private static boolean isPlain(ScalarNode scalar) {
            return scalar.getScalarStyle() == ScalarStyle.PLAIN;
        }

        private static boolean matches(Pattern pattern, ScalarNode scalar) {
            return pattern.matcher(scalar.getValue()).matches();
        }
    }
}
