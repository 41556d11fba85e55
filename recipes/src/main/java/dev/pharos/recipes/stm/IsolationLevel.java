package dev.pharos.recipes.stm;

/**
 * The isolation levels of {@link Stm}, strictest first. They are the same as in etcd's Go client. At every level,
 * repeated reads of a key return the same value within one run of the function.
 */
public enum IsolationLevel {
    /**
     * All reads see one revision. The transaction commits only if none of the keys that it reads or writes was modified
     * after that revision. This is the default.
     */
    SERIALIZABLE_SNAPSHOT,
    /**
     * Like {@link #SERIALIZABLE_SNAPSHOT}, but a key that the transaction writes without reading it is not checked for
     * concurrent modifications.
     */
    SERIALIZABLE,
    /**
     * Keys are read one by one from any member, so they may be inconsistent with each other while the function runs.
     * The transaction commits only if none of these keys was modified after it was read.
     */
    REPEATABLE_READS,
    /** Like {@link #REPEATABLE_READS}, but the transaction always commits, and may overwrite concurrent changes. */
    READ_COMMITTED;

    boolean readsSnapshot() {
        return this == SERIALIZABLE_SNAPSHOT || this == SERIALIZABLE;
    }

    boolean checksReads() {
        return this != READ_COMMITTED;
    }

    boolean checksWrites() {
        return this == SERIALIZABLE_SNAPSHOT;
    }
}
