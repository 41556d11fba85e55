/**
 * A small client for etcd's v2 HTTP API: {@link V2Client} sends requests and fails over, {@link V2NodeReader} streams a
 * tree, and {@link V2Watch} follows its changes. All strings hold bytes, one in each character.
 *
 * <p>Threads: each client belongs to one thread. Calls block, and an interrupt ends them.
 */
@NullMarked
package dev.pharos.cli.etcd.v2.client;

import org.jspecify.annotations.NullMarked;
