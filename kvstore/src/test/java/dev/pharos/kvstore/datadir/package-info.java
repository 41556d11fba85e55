/** Tests of data directories and of the import of restored backups, created here and by Debian's etcdctl. */
package dev.pharos.kvstore.datadir;
