package dev.pharos.runtime.process;

import dev.pharos.runtime.text.ByteText;
import dev.pharos.wire.internal.platform.OperatingSystem;
import dev.pharos.wire.internal.platform.ProcFileSystem;
import dev.pharos.wire.internal.platform.Shell;
import java.nio.charset.Charset;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Reads the arguments and the environment as bytes. The JVM decodes them with the encoding of the locale, which loses
 * invalid bytes. On Linux, {@code /proc} has the original bytes; elsewhere, this class encodes the text of the JVM
 * again.
 */
public final class RawProcessArguments {
    private static final Charset JVM_CHARSET =
            OperatingSystem.encodingOfInput(Charset.forName(System.getProperty("sun.jnu.encoding", "UTF-8")));

    /**
     * The encoding of the environment, and of arguments for child processes. Java 17 and older use the default charset.
     */
    private static final Charset CHILD_CHARSET =
            Runtime.version().feature() < 18 ? OperatingSystem.encodingOfInput(Charset.defaultCharset()) : JVM_CHARSET;

    private RawProcessArguments() {}

    public static List<String> arguments(String... arguments) {
        List<String> all = ProcFileSystem.commandLine();
        if (all.size() > arguments.length) {
            return List.copyOf(all.subList(all.size() - arguments.length, all.size()));
        }
        return Shell.typedArguments(arguments).stream()
                .map(argument -> ByteText.of(argument.getBytes(JVM_CHARSET)))
                .toList();
    }

    public static Map<String, String> environment() {
        Map<String, String> environment = new HashMap<>();
        System.getenv().forEach((name, value) -> environment.put(name, ByteText.of(value.getBytes(CHILD_CHARSET))));
        for (String part : ProcFileSystem.environment()) {
            int mark = part.indexOf('=');
            if (mark > 0) {
                environment.put(part.substring(0, mark), part.substring(mark + 1));
            }
        }
        return environment;
    }

    /** Converts text so that a child process gets the same bytes as argument or variable. */
    public static String encodeForChild(String text) {
        return new String(ByteText.bytes(text), CHILD_CHARSET);
    }

    /**
     * Converts the bytes of a file name into a path.
     *
     * @throws ExitException if the JVM can't represent it in this locale
     */
    public static Path path(String name) {
        try {
            return Path.of(new String(ByteText.bytes(name), JVM_CHARSET));
        } catch (InvalidPathException unnameable) {
            throw new ExitException(ExitCode.ERROR, "invalid file name in this locale: " + name);
        }
    }
}
