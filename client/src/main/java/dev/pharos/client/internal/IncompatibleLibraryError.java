package dev.pharos.client.internal;

import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.value.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URL;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Thrown if a library on the class path doesn't work with this client or with another library. The message names the
 * jars and the solution. Versions are checked only after a failure, because many combinations work.
 */
public final class IncompatibleLibraryError extends LinkageError {
    private static final long serialVersionUID = 1;

    private IncompatibleLibraryError(String message, Throwable cause) {
        super(message, cause);
    }

    /**
     * Runs code that uses the libraries for the first time, and explains a failure that mismatched versions may have
     * caused.
     *
     * @throws IncompatibleLibraryError if the code fails and the class path contains other versions than expected
     */
    public static <T> T explainLinkageErrors(Supplier<T> firstUse) {
        try {
            verifyProtobuf();
            return firstUse.get();
        } catch (LinkageError | UnsupportedOperationException failure) {
            List<ClasspathLibrary> mismatched = ClasspathLibrary.findAll().stream()
                    .filter(library -> !library.mismatchedJars().isEmpty())
                    .toList();
            if (mismatched.isEmpty()) {
                throw failure;
            }
            throw new IncompatibleLibraryError(explain(failure, mismatched), failure);
        }
    }

    /** Protobuf runtimes that are much older than the generated code fail here. */
    private static void verifyProtobuf() {
        Bytes key = Bytes.fromUtf8("key");
        RangeRequest message =
                RangeRequest.newBuilder().setKey(key.toByteString()).build();
        if (!Bytes.fromByteString(message.toBuilder().getKey()).equals(key)) {
            throw new UnsupportedOperationException("protobuf messages lose their content");
        }
    }

    /** Returns a hint for error messages if parts of different versions are on the class path, or an empty string. */
    public static String mixedVersionsHint() {
        return MixedVersionsHint.TEXT;
    }

    /** Examines the class path once, on first use. */
    private static final class MixedVersionsHint {
        private static final String TEXT = text();

        private static String text() {
            List<ClasspathLibrary> mixed = ClasspathLibrary.findAll().stream()
                    .filter(ClasspathLibrary::hasMixedVersions)
                    .toList();
            return mixed.isEmpty() ? "" : "; the class path mixes different versions of a library: " + describe(mixed);
        }
    }

    private static String explain(Throwable failure, List<ClasspathLibrary> mismatched) {
        return "the libraries on the class path are incompatible (" + failure + "): " + describe(mismatched)
                + ". Import the BOM of each library in the version that the client was built with, or replace"
                + " pharos-client with dev.pharos:pharos-client-shaded, which bundles its dependencies";
    }

    private static String describe(List<ClasspathLibrary> libraries) {
        return libraries.stream()
                .map(library -> "this client was built with " + library.group() + " " + library.version()
                        + ", but the class path contains " + String.join(", ", library.mismatchedJars()))
                .collect(Collectors.joining("; "));
    }

    /**
     * A library that the client depends on, and the jars on the class path that contain it. Found without loading any
     * class of it, since that may be what fails.
     *
     * @param group the Maven group
     * @param version the version that the client was built with
     * @param jars the jars that contain parts of it; their names contain the version
     */
    private record ClasspathLibrary(String group, String version, Set<String> jars) {
        private static final Pattern VERSION = Pattern.compile("-(\\d[^/]*)\\.jar$");

        /** Returns all libraries; none in the shaded jar, which contains its own. */
        static List<ClasspathLibrary> findAll() {
            Properties versions = new Properties();
            try (InputStream file = ClasspathLibrary.class.getResourceAsStream("built-with.properties")) {
                if (file != null) {
                    versions.load(file);
                }
                List<ClasspathLibrary> found = new ArrayList<>();
                for (String group : new TreeSet<>(versions.stringPropertyNames())) {
                    List<String> values = List.of(versions.getProperty(group).split(" +"));
                    found.add(new ClasspathLibrary(group, values.get(0), jars(values.subList(1, values.size()))));
                }
                return found;
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        }

        private static Set<String> jars(List<String> classes) throws IOException {
            ClassLoader own = ClasspathLibrary.class.getClassLoader();
            ClassLoader loader = own == null ? ClassLoader.getSystemClassLoader() : own;
            Set<String> jars = new LinkedHashSet<>();
            for (String name : classes) {
                String file = name + ".class";
                for (URL url : Collections.list(loader.getResources(file))) {
                    String text = url.toString();
                    jars.add(text.substring(0, text.length() - file.length()).replaceAll("^jar:|!/$", ""));
                }
            }
            return jars;
        }

        /** Returns the jars of other versions. That alone is no error, as many versions work. */
        List<String> mismatchedJars() {
            return jars.stream().filter(jar -> !versionOf(jar).equals(version)).toList();
        }

        /** Whether parts of different versions are on the class path. No library supports that. */
        boolean hasMixedVersions() {
            return jars.stream().map(ClasspathLibrary::versionOf).distinct().count() > 1;
        }

        private static String versionOf(String jar) {
            Matcher matcher = VERSION.matcher(jar);
            return matcher.find() ? matcher.group(1) : "unknown";
        }
    }
}
