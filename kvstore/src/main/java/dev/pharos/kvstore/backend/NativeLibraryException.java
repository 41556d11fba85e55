package dev.pharos.kvstore.backend;

/**
 * This process can't load RocksDB. It is deliberately not a {@link BackendException}, which callers take as evidence
 * that a store is damaged.
 */
public final class NativeLibraryException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    NativeLibraryException(Throwable cause) {
        super(
                "cannot load the native RocksDB library (" + cause.getMessage()
                        + "); this is a problem of the installation, not of the data. Check that the installation is"
                        + " complete. If the temporary directory is full or mounted with noexec, set"
                        + " ROCKSDB_SHAREDLIB_DIR to another directory",
                cause);
    }
}
