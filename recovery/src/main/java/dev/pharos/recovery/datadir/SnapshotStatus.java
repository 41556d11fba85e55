package dev.pharos.recovery.datadir;

/**
 * The status of a snapshot or database file.
 *
 * @param hash a checksum of all bucket names, keys and values
 * @param revision the latest revision
 * @param totalKeys the number of keys at this revision
 * @param totalBytes the size of the pages in use
 * @param version the storage version, {@code X.Y.Z}; empty before 3.6
 */
public record SnapshotStatus(int hash, long revision, long totalKeys, long totalBytes, String version) {}
