/** Tests of backups, alone and with Debian's etcd. Also a randomly filled store and a real etcd for other tests. */
package dev.pharos.kvstore.backup;
