package dev.pharos.kvstore.mvcc;

/**
 * The size of a result in key order.
 *
 * @param pairBytes the size of its pairs
 * @param more whether the limit leaves out further pairs
 * @param count the number of keys in the range at the revision, regardless of limit and filter
 */
public record RangeSize(long pairBytes, boolean more, long count) {}
