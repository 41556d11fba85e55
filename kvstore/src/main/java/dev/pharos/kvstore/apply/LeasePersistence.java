package dev.pharos.kvstore.apply;

import dev.pharos.kvstore.lease.StoredLease;

/** Stores the leases. Changes become durable together with the log entry that made them. */
public interface LeasePersistence {
    void save(StoredLease lease);

    void deleteLease(long id);

    /** Stores the user that has asked for a lease. etcd's format has no place for it, so snapshots lack it. */
    void saveOwner(long id, String user);

    void deleteOwner(long id);
}
