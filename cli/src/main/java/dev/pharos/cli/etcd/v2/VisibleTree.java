package dev.pharos.cli.etcd.v2;

import dev.pharos.cli.etcd.v2.client.V2Request;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/**
 * The part of the v2 tree that a listing or a watch of one path shows: the path and everything below it, except what
 * is hidden from there by a name that begins with an underscore.
 *
 * @param root without a trailing slash, so empty for the root of the whole tree
 */
record VisibleTree(String root) {
    /** The tree of the root and those of the hidden paths, without any that another one covers. They don't overlap. */
    static List<VisibleTree> of(List<String> hiddenPaths) {
        TreeSet<String> roots = new TreeSet<>(List.of(""));
        for (String path : hiddenPaths) {
            String directory = V2Request.canonicalPath(path + "/");
            roots.add(directory.substring(0, directory.length() - 1));
        }
        List<VisibleTree> trees = new ArrayList<>();
        for (String root : roots) {
            if (trees.stream().noneMatch(tree -> tree.contains(root))) {
                trees.add(new VisibleTree(root));
            }
        }
        return trees;
    }

    /** The largest tree that shows a path with a hidden name. */
    static VisibleTree containing(String hiddenPath) {
        int end = hiddenPath.indexOf('/', hiddenPath.lastIndexOf("/_") + 1);
        return new VisibleTree(end < 0 ? hiddenPath : hiddenPath.substring(0, end));
    }

    boolean contains(String path) {
        return path.equals(root) || (path.startsWith(root + "/") && path.indexOf("/_", root.length()) < 0);
    }

    /** Whether the path is a directory above this tree. */
    boolean isBelow(String path) {
        return root.startsWith(path + "/");
    }
}
