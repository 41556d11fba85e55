package dev.pharos.formats.internal.config;

import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import dev.pharos.wire.value.Bytes;
import java.io.IOException;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Stream;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.LoadSettingsBuilder;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.events.CollectionEndEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;

/** The formats of configuration files. If two files have the same base name, the later format takes precedence. */
public enum ConfigFormat {
    JSON(".json"),
    YAML(".yaml", ".yml"),
    PROPERTIES(".properties");

    private static final int MAX_DEPTH = 50;

    /** Aliases and long names can expand a small file enormously. */
    private static final long MAX_NAME_CHARS = 8 << 20;

    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable.
    private final List<String> extensions;

    ConfigFormat(String... extensions) {
        this.extensions = List.of(extensions);
    }

    /** Returns the extensions of all formats; a later one overrides an earlier one. */
    public static Stream<String> extensions() {
        return Stream.of(values()).flatMap(format -> format.extensions.stream());
    }

    public static Optional<ConfigFormat> of(String key) {
        return Stream.of(values())
                .filter(format -> format.extensions.stream().anyMatch(key::endsWith))
                .findFirst();
    }

    /** Validates a file before it is published. A file of an unknown format may have any content. */
    public static void check(String key, Bytes content) {
        if (ConfigMarker.parse(key).isPresent() || key.endsWith("/")) {
            throw new InvalidConfigException(key, "the file name is reserved", null);
        }
        if (content.length() > ConfigState.MAX_FILE_BYTES) {
            throw new InvalidConfigException(key, "the file exceeds the size limit of 1 MiB", null);
        }
        of(key).ifPresent(format -> format.parse(key, content));
    }

    /** Decodes the content of a file, without a byte order mark. */
    public static String text(String key, Bytes content) {
        try {
            String text = StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(content.toByteArray()))
                    .toString();
            return text.startsWith("\uFEFF") ? text.substring(1) : text;
        } catch (CharacterCodingException otherEncoding) {
            throw new InvalidConfigException(key, "the content is not valid UTF-8", otherEncoding);
        }
    }

    /**
     * Returns the properties of each document in a file, with names such as {@code db.hosts[0]}.
     *
     * @throws InvalidConfigException if the file is malformed; the message has the position, but no value, which
     *     may be secret
     */
    public List<Map<String, String>> parse(String key, Bytes content) {
        String text = text(key, content);
        try {
            return switch (this) {
                case JSON -> List.of(new Flattener().json(text));
                case YAML -> new Flattener().yaml(text);
                case PROPERTIES -> properties(text);
            };
        } catch (MarkedYamlEngineException malformed) {
            throw new InvalidConfigException(key, position(malformed.getProblemMark()) + malformed.getProblem(), null);
        } catch (YamlEngineException | IOException | IllegalArgumentException malformed) {
            // Gson's advice is for programmers.
            throw new InvalidConfigException(
                    key,
                    String.valueOf(malformed.getMessage())
                            .replaceFirst("^Use JsonReader.* to accept ", "")
                            .replaceFirst("(?s)\nSee http.*", ""),
                    null);
        }
    }

    private static String position(Optional<Mark> mark) {
        return mark.map(at -> "line " + (at.getLine() + 1) + ", column " + (at.getColumn() + 1) + ": ")
                .orElse("");
    }

    private static List<Map<String, String>> properties(String text) throws IOException {
        List<Map<String, String>> documents = new ArrayList<>();
        for (String part : text.split("(?m)^[#!]---\\r?$", -1)) {
            Properties parsed = new Properties();
            parsed.load(new StringReader(part));
            Map<String, String> document = new LinkedHashMap<>();
            parsed.forEach((name, value) -> document.put((String) name, (String) value));
            documents.add(document);
        }
        return documents;
    }

    /** Turns the trees of one file into names and values. */
    private static final class Flattener {
        private Map<String, String> document = new LinkedHashMap<>();
        private long nameChars;

        private void enter(String name, int depth) {
            nameChars += name.length() + 16;
            if (depth > MAX_DEPTH || nameChars > MAX_NAME_CHARS) {
                throw new IllegalArgumentException("the document is nested too deeply or has too many properties");
            }
        }

        private static String child(String parent, String name) {
            return parent.isEmpty() || name.startsWith("[") ? parent + name : parent + "." + name;
        }

        Map<String, String> json(String text) throws IOException {
            JsonReader reader = new JsonReader(new StringReader(text));
            reader.setStrictness(Strictness.STRICT);
            if (reader.peek() != JsonToken.BEGIN_OBJECT) {
                throw new IllegalArgumentException("the top-level JSON value must be an object");
            }
            json(reader, "", 0);
            if (reader.peek() != JsonToken.END_DOCUMENT) {
                throw new IllegalArgumentException("unexpected content after the end of the JSON object");
            }
            return document;
        }

        private void json(JsonReader reader, String name, int depth) throws IOException {
            enter(name, depth);
            JsonToken token = reader.peek();
            if (token == JsonToken.BEGIN_OBJECT) {
                Set<String> fields = new HashSet<>();
                for (reader.beginObject(); reader.hasNext(); ) {
                    String field = reader.nextName();
                    if (!fields.add(field)) {
                        throw new IllegalArgumentException("duplicate property " + child(name, field));
                    }
                    json(reader, child(name, field), depth + 1);
                }
                reader.endObject();
            } else if (token == JsonToken.BEGIN_ARRAY) {
                reader.beginArray();
                if (!reader.hasNext()) {
                    document.put(name, "");
                }
                for (int index = 0; reader.hasNext(); index++) {
                    json(reader, name + "[" + index + "]", depth + 1);
                }
                reader.endArray();
            } else if (token == JsonToken.NULL) {
                reader.nextNull();
                document.put(name, "");
            } else {
                document.put(
                        name, token == JsonToken.BOOLEAN ? String.valueOf(reader.nextBoolean()) : reader.nextString());
            }
        }

        List<Map<String, String>> yaml(String text) {
            LoadSettings settings = settings();
            // The composer would overflow the stack.
            int depth = 0;
            for (Event event : new Parse(settings).parseString(text)) {
                depth += event instanceof CollectionStartEvent ? 1 : event instanceof CollectionEndEvent ? -1 : 0;
                enter("", depth);
            }
            List<Map<String, String>> documents = new ArrayList<>();
            for (Node root : new Compose(settings).composeAllFromString(text)) {
                document = new LinkedHashMap<>();
                if (root instanceof MappingNode) {
                    yaml(root, "", 0);
                } else if (!root.getTag().equals(Tag.NULL)) {
                    throw malformed(root, "expected a mapping, with lines such as \"name: value\"");
                }
                documents.add(document);
            }
            return documents;
        }

        /** Spring's notation for keys with special characters, such as {@code [a/b]}, is a sequence in YAML. */
        private static LoadSettings settings() {
            LoadSettingsBuilder settings = LoadSettings.builder().setMaxAliasesForCollections(Integer.MAX_VALUE);
            try {
                settings.setAllowNonScalarKeys(true);
            } catch (NoSuchMethodError olderVersion) {
                // The application brings version 2 of the parser, which always allows such keys.
            }
            return settings.build();
        }

        private void yaml(Node node, String name, int depth) {
            enter(name, depth);
            if (node.getTag().getValue().startsWith("!") && !node.getTag().equals(Tag.ENV_TAG)) {
                throw malformed(node, "a value that begins with ! must be quoted");
            }
            if (node instanceof ScalarNode scalar) {
                document.put(name, scalar.getTag().equals(Tag.NULL) ? "" : scalar.getValue());
            } else if (node instanceof SequenceNode list) {
                if (list.getValue().isEmpty()) {
                    document.put(name, "");
                }
                for (int index = 0; index < list.getValue().size(); index++) {
                    yaml(list.getValue().get(index), name + "[" + index + "]", depth + 1);
                }
            } else if (node instanceof MappingNode map) {
                mapping(map, name, depth, new HashSet<>());
            }
        }

        /** A mapping's own fields override those that it merges with {@code <<}. */
        private void mapping(MappingNode map, String name, int depth, Set<String> overridden) {
            enter(name, depth);
            Set<String> own = new HashSet<>();
            List<Node> merged = new ArrayList<>();
            for (NodeTuple pair : map.getValue()) {
                String field = fieldOf(pair.getKeyNode());
                enter(field, depth);
                if (field.equals("<<")) {
                    merged.addAll(
                            pair.getValueNode() instanceof SequenceNode list
                                    ? list.getValue()
                                    : List.of(pair.getValueNode()));
                } else if (!own.add(field)) {
                    throw malformed(pair.getKeyNode(), "duplicate property " + child(name, field));
                } else if (overridden.add(field)) {
                    yaml(pair.getValueNode(), child(name, field), depth + 1);
                }
            }
            for (Node other : merged) {
                if (!(other instanceof MappingNode fields)) {
                    throw malformed(other, "the value of the merge key << must be a mapping or a list of mappings");
                }
                mapping(fields, name, depth + 1, overridden);
            }
        }

        /** Spring's users write {@code [/a/**]: value} for names with special characters. */
        private static String fieldOf(Node key) {
            if (key instanceof SequenceNode list
                    && list.getValue().size() == 1
                    && list.getValue().get(0) instanceof ScalarNode only) {
                return "[" + only.getValue() + "]";
            }
            if (key instanceof ScalarNode scalar) {
                return scalar.getValue();
            }
            throw malformed(key, "a property name must be a string");
        }

        private static IllegalArgumentException malformed(Node node, String reason) {
            return new IllegalArgumentException(position(node.getStartMark()) + reason);
        }
    }
}
