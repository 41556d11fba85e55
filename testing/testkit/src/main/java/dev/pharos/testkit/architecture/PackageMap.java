package dev.pharos.testkit.architecture;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * The packages of one module, bottom-up, each with the packages that it may use. A package may use only packages that
 * were added before it, so a map never allows a cycle. Immutable.
 *
 * <p>Names are relative to the root package. The root package itself is {@link #ENTRANCE}. A name that ends with
 * {@code .*} also stands for the packages below it, except those that are named themselves.
 */
public final class PackageMap {
    /** The name of the root package, which contains the entry points of a module, if it has any. */
    public static final String ENTRANCE = "";

    private final String root;
    private final Map<String, Set<String>> uses;

    private PackageMap(String root, Map<String, Set<String>> uses) {
        this.root = root;
        this.uses = Collections.unmodifiableMap(uses);
    }

    /** Creates an empty map for the module whose packages all begin with {@code root}. */
    public static PackageMap of(String root) {
        return new PackageMap(root, Map.of());
    }

    /**
     * Returns this map with another package on top.
     *
     * @throws IllegalArgumentException if the map already has the package, or lacks one that the package may use
     */
    public PackageMap allow(String name, String... mayUse) {
        if (uses.containsKey(name)) {
            throw new IllegalArgumentException("package '" + name + "' is in the map twice");
        }
        for (String used : mayUse) {
            if (!uses.containsKey(used)) {
                throw new IllegalArgumentException("'" + name + "' uses '" + used + "', which is not below it");
            }
        }
        Map<String, Set<String>> grown = new LinkedHashMap<>(uses);
        grown.put(name, Set.of(mayUse));
        return new PackageMap(root, grown);
    }

    /** Returns this map with further packages on top, from the bottom up. Each may use all that come before it. */
    public PackageMap layers(String... names) {
        PackageMap grown = this;
        for (String name : names) {
            grown = grown.allow(name, grown.names().toArray(String[]::new));
        }
        return grown;
    }

    String root() {
        return root;
    }

    Set<String> names() {
        return uses.keySet();
    }

    boolean knows(String name) {
        return uses.containsKey(name);
    }

    boolean allows(String name, String used) {
        return name.equals(used) || uses.getOrDefault(name, Set.of()).contains(used);
    }

    /** Whether the package with this full name belongs to the module. */
    boolean covers(String packageName) {
        return packageName.equals(root) || packageName.startsWith(root + ".");
    }

    /** Converts the full name of a package that this map {@linkplain #covers covers} to the name in the map. */
    String nameOf(String packageName) {
        String name = packageName.equals(root) ? ENTRANCE : packageName.substring(root.length() + 1);
        return knows(name)
                ? name
                : uses.keySet().stream()
                        .filter(part ->
                                part.endsWith(".*") && (name + ".").startsWith(part.substring(0, part.length() - 1)))
                        .findFirst()
                        .orElse(name);
    }

    String fullName(String name) {
        return name.isEmpty() ? root : root + "." + name;
    }
}
