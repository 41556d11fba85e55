package dev.pharos.client.model;

import dev.pharos.wire.value.Bytes;

/**
 * A key with its value and metadata at some revision.
 *
 * @param createRevision the revision at which the key was last created
 * @param modRevision the revision of the last write
 * @param version the number of writes since the key was created, starting with 1
 * @param lease the id of the lease that the key is bound to; 0 for none
 */
public record KeyValue(Bytes key, Bytes value, long createRevision, long modRevision, long version, long lease) {

    /** Returns a copy of this entry with the given key. */
    public KeyValue withKey(Bytes newKey) {
        return new KeyValue(newKey, value, createRevision, modRevision, version, lease);
    }
}
