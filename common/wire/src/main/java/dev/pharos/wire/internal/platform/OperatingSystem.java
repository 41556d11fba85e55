package dev.pharos.wire.internal.platform;

import java.io.File;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Optional;

/** The families of operating systems that need different code. */
public enum OperatingSystem {
    LINUX,
    /** macOS, and any other Unix that has neither Linux's {@code /proc} nor its programs. */
    MAC,
    WINDOWS;

    private static final String NAME = System.getProperty("os.name", "").toLowerCase(Locale.ROOT);

    public static OperatingSystem current() {
        if (NAME.startsWith("windows")) {
            return WINDOWS;
        }
        return NAME.equals("linux") ? LINUX : MAC;
    }

    public static boolean isWindows() {
        return current() == WINDOWS;
    }

    /** Returns the name that Go uses for this system, such as {@code darwin}. */
    public static String goName() {
        if (isWindows()) {
            return "windows";
        }
        return NAME.startsWith("mac") ? "darwin" : NAME;
    }

    /**
     * Returns the encoding in which typed text becomes keys, values and passwords. Windows passes text instead of
     * bytes, so it is always UTF-8 there, as with etcd's tools.
     */
    public static Charset encodingOfInput(Charset ofLocale) {
        return isWindows() ? StandardCharsets.UTF_8 : ofLocale;
    }

    /** Returns the file that is always empty. */
    public static File nullDevice() {
        return new File(isWindows() ? "NUL" : "/dev/null");
    }

    /** Returns the name of this machine without asking DNS; empty if the system does not tell it that way. */
    public static Optional<String> hostName() {
        return switch (current()) {
            case LINUX -> ProcFileSystem.read("sys/kernel/hostname").map(String::strip);
            case MAC -> Processes.outputIfAvailable("/bin/hostname").map(String::strip);
            case WINDOWS ->
                Optional.ofNullable(System.getenv("COMPUTERNAME")).map(name -> name.toLowerCase(Locale.ROOT));
        };
    }
}
