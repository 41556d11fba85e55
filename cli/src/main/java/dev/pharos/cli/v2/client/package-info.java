/**
 * <b>What lives here.</b> A small client for etcd's v2 HTTP API: {@link dev.pharos.cli.v2.client.V2Client} sends
 * requests and fails over, {@link dev.pharos.cli.v2.client.V2NodeReader} streams a tree, and
 * {@link dev.pharos.cli.v2.client.V2Watch} follows its changes. All strings hold bytes, one in each character.
 *
 * <p><b>Where it stands.</b> Below the v2 command line and {@code migrate-v2}.
 *
 * <p><b>Thread.</b> Each client belongs to one thread. Calls block, and an interrupt ends them.
 *
 * <p><b>May use.</b> {@code text}, Gson, {@code wire}, the TLS options of the client.
 */
@NullMarked
package dev.pharos.cli.v2.client;

import org.jspecify.annotations.NullMarked;
