package dev.pharos.client.internal.watch;

/**
 * Marks a listener that watches keys which untrusted clients write, and that recovers from lost events by reading the
 * state again. Its watch treats a revision of more than a few megabytes as lost, instead of holding it in memory.
 */
public interface ReloadingListener {}
