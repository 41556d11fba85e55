package dev.pharos.haproxy.render;

import io.pebbletemplates.pebble.error.LoaderException;
import io.pebbletemplates.pebble.loader.Loader;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Loads templates and the files that they read, and detects changes of those files. */
final class TemplateLoader implements Loader<String> {
    private static final String RESOURCE_DIRECTORY = "/dev/pharos/haproxy/templates/";

    /** The attributes of the files when they were read; null for missing files. */
    private final Map<Path, @Nullable Stamp> read = new HashMap<>();

    private final Map<String, String> texts = new HashMap<>();

    private record Stamp(
            FileTime time, long bytes, @Nullable Object inode) {}

    /**
     * Reads a file, and records it for {@link #haveChanged}.
     *
     * @throws IOException if the file can't be read
     */
    String read(Path file) throws IOException {
        read.put(file, stamp(file));
        return Files.readString(file);
    }

    private static @Nullable Stamp stamp(Path file) {
        try {
            BasicFileAttributes now = Files.readAttributes(file, BasicFileAttributes.class);
            return new Stamp(now.lastModifiedTime(), now.size(), now.fileKey());
        } catch (IOException failure) {
            return null;
        }
    }

    boolean haveChanged() {
        return read.entrySet().stream().anyMatch(one -> !Objects.equals(stamp(one.getKey()), one.getValue()));
    }

    void forget() {
        read.clear();
        texts.clear();
    }

    /** Returns a line of a template as it was written; empty if there is none. */
    String line(String template, int number) {
        return texts.getOrDefault(template, "")
                .lines()
                .skip(number - 1L)
                .findFirst()
                .orElse("");
    }

    /** Returns a loaded template that has this word in this line. */
    Optional<String> having(String word, int number) {
        return texts.keySet().stream()
                .filter(template -> line(template, number).contains(word))
                .findFirst();
    }

    @Override
    public Reader getReader(String name) {
        try {
            String text = name.startsWith(Template.BUILT_IN) ? shipped(name) : read(Path.of(name));
            texts.put(name, text);
            return new StringReader(TagLineTrimmer.prepare(text));
        } catch (NoSuchFileException missing) {
            throw new LoaderException(missing, "the template " + name + " does not exist; check --template");
        } catch (IOException failure) {
            throw new LoaderException(failure, "the template " + name + " cannot be read: " + failure);
        }
    }

    private static String shipped(String name) throws IOException {
        String file = RESOURCE_DIRECTORY + name.substring(Template.BUILT_IN.length());
        try (InputStream in = TemplateLoader.class.getResourceAsStream(file)) {
            if (in == null) {
                throw new IOException("there is no built-in template with this name");
            }
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /** The path of an included template is relative to the template that includes it. */
    @Override
    public String resolveRelativePath(String name, String from) {
        if (name.startsWith(Template.BUILT_IN)) {
            return name;
        }
        return from.startsWith(Template.BUILT_IN)
                ? Template.BUILT_IN + name
                : Path.of(from).resolveSibling(name).normalize().toString();
    }

    @Override
    public String createCacheKey(String name) {
        return name;
    }

    @Override
    public boolean resourceExists(String name) {
        return name.startsWith(Template.BUILT_IN)
                ? TemplateLoader.class.getResource(RESOURCE_DIRECTORY + name.substring(Template.BUILT_IN.length()))
                        != null
                : Files.exists(Path.of(name));
    }

    @Override
    public void setCharset(String charset) {
        throw new UnsupportedOperationException("templates are always UTF-8");
    }

    @Override
    public void setPrefix(String prefix) {
        throw new UnsupportedOperationException("templates are always loaded by their full names");
    }

    @Override
    public void setSuffix(String suffix) {
        throw new UnsupportedOperationException("templates are always loaded by their full names");
    }
}
