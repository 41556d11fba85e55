package dev.pharos.client.internal;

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
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A library that the client depends on, and the jars on the class path that contain it. Found without loading any class
 * of it, since that may be what fails.
 *
 * @param group the Maven group
 * @param version the version that the client was built with
 * @param jars the jars that contain parts of it; their names tell the version
 */
record ClasspathLibrary(String group, String version, Set<String> jars) {
    private static final Pattern VERSION = Pattern.compile("-(\\d[^/]*)\\.jar$");

    /** Returns all libraries; none in the shaded jar, which contains its own. */
    static List<ClasspathLibrary> findAll(ClassLoader loader) {
        Properties versions = new Properties();
        try (InputStream file = ClasspathLibrary.class.getResourceAsStream("built-with.properties")) {
            if (file != null) {
                versions.load(file);
            }
            List<ClasspathLibrary> found = new ArrayList<>();
            for (String group : new TreeSet<>(versions.stringPropertyNames())) {
                List<String> values = List.of(versions.getProperty(group).split(" +"));
                found.add(new ClasspathLibrary(group, values.get(0), jars(values.subList(1, values.size()), loader)));
            }
            return found;
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private static Set<String> jars(List<String> classes, ClassLoader loader) throws IOException {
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
