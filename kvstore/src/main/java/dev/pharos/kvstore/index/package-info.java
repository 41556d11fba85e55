/**
 * The in-memory index of all keys, each with the numbers of its newest record and the size of its pair. It is a
 * persistent B+tree: published roots are immutable, and every node knows the number of live keys below it and the size
 * of their pairs.
 *
 * <pre>
 *                 InnerNode  separators, children, live keys and bytes of pairs below each child
 *                 /       \
 *         InnerNode       InnerNode
 *         /   |   \       /   |   \
 *  LeafNode LeafNode ... one byte array each: [common prefix][entry][entry]...   ...[slot 1][slot 0]
 * </pre>
 *
 * <p>An entry consists of a flag byte, up to five varints and the rest of the key. A slot contains the position of the
 * entry and the first two bytes of that rest, so that a search rarely has to read the entries. There are no objects per
 * key: a million keys need about ten thousand leaves, which the garbage collector processes quickly.
 *
 * <p>Two neighbours with the same parent are merged if they fill less than three quarters of a node. So on average,
 * nodes are at least three eighths full, whatever was deleted.
 *
 * <p>Threads: a {@link KeyIndex} is thread-safe. An {@link IndexEditor}, {@link IndexLoader} or {@link IndexCursor}
 * belongs to a single thread.
 */
@NullMarked
package dev.pharos.kvstore.index;

import org.jspecify.annotations.NullMarked;
