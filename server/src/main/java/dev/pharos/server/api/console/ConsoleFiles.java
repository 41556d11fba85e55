package dev.pharos.server.api.console;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/** The HTML, scripts and styles of the web console. Each file is read once, when it is first needed. Thread-safe. */
final class ConsoleFiles {
    /** The files need nothing from other origins, no inline code, and never parse text as HTML. */
    static final String CONTENT_SECURITY_POLICY = "default-src 'none'; script-src 'self'; style-src 'self';"
            + " img-src 'self'; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
            + " require-trusted-types-for 'script'";

    /** Has no way to name a parent folder. */
    private static final Pattern NAME = Pattern.compile("(?:[a-z]+/)?[a-zA-Z-]+\\.([a-z]+)");

    private static final Map<String, String> CONTENT_TYPES = Map.of(
            "html", "text/html; charset=utf-8",
            "js", "text/javascript; charset=utf-8",
            "css", "text/css; charset=utf-8",
            "txt", "text/plain; charset=utf-8",
            "svg", "image/svg+xml");

    private final Map<String, StaticFile> files = new ConcurrentHashMap<>();

    /**
     * One file. Read its buffers through duplicates, because all requests share them.
     *
     * @param version changes with the content
     */
    record StaticFile(String contentType, String version, ByteBuffer content, ByteBuffer gzipped) {}

    /** Finds a file by its path below {@code /ui/}; the empty path is that of the page itself. May block briefly. */
    Optional<StaticFile> find(String path) {
        Matcher name = NAME.matcher(path.isEmpty() ? "index.html" : path);
        String type = name.matches() ? CONTENT_TYPES.get(name.group(1)) : null;
        return type == null
                ? Optional.empty()
                : Optional.ofNullable(files.computeIfAbsent(name.group(), found -> load(found, type)));
    }

    private static @Nullable StaticFile load(String name, String contentType) {
        try (InputStream in = ConsoleFiles.class.getResourceAsStream("ui/" + name)) {
            if (in == null) {
                return null;
            }
            byte[] content = in.readAllBytes();
            ByteArrayOutputStream gzipped = new ByteArrayOutputStream();
            try (OutputStream out = new GZIPOutputStream(gzipped)) {
                out.write(content);
            }
            CRC32 checksum = new CRC32();
            checksum.update(content);
            return new StaticFile(
                    contentType,
                    Long.toHexString(checksum.getValue()) + "-" + content.length,
                    ByteBuffer.wrap(content).asReadOnlyBuffer(),
                    ByteBuffer.wrap(gzipped.toByteArray()).asReadOnlyBuffer());
        } catch (IOException unreadable) {
            throw new UncheckedIOException("can't read the console's file " + name, unreadable);
        }
    }
}
