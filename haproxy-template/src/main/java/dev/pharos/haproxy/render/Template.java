package dev.pharos.haproxy.render;

import java.nio.file.Path;

/**
 * A template and the file that is rendered from it.
 *
 * @param name the path of a file, or the name of a built-in template, which starts with {@value #BUILT_IN}
 * @param target the file that is written
 */
public record Template(String name, Path target) {
    /** The prefix of the names of built-in templates. */
    public static final String BUILT_IN = "pharos:";

    public Template {
        target = target.toAbsolutePath().normalize();
        if (!name.startsWith(BUILT_IN)) {
            name = Path.of(name).toAbsolutePath().normalize().toString();
        }
        if (name.equals(target.toString())) {
            throw new IllegalArgumentException("the template " + name
                    + " would be overwritten by its own output; use a different path for the output");
        }
    }
    /**
     * Returns another template whose file is written next to this one's, with the same name as the template.
     *
     * @param other the name of a built-in template, or a path, which may be relative to this template
     */
    public Template beside(String other) {
        if (other.startsWith(BUILT_IN)) {
            return new Template(other, target.resolveSibling(other.substring(BUILT_IN.length())));
        }
        Path file = name.startsWith(BUILT_IN) ? Path.of(other) : Path.of(name).resolveSibling(other);
        return new Template(file.toString(), target.resolveSibling(String.valueOf(file.getFileName())));
    }
}
