/**
 * The wire format of etcd's streams between members: frames around Raft messages, encoded and decoded incrementally,
 * and the header in front of a snapshot.
 *
 * <pre>
 *   message stream   length:8 message
 *   msgapp stream    0                                          keep-alive
 *                    1 count:8 (length:8 entry)* commit:8       continues where the last frame ended
 *                    2 length:8 message                         sets term and index for the frames that continue it
 *   snapshot         length:8 message, then the body
 * </pre>
 *
 * <p>Invalid bytes cause a {@code MalformedRecordException}; memory grows with the received bytes, not with the
 * announced length.
 *
 * <p>Threads: an encoder or decoder belongs to the event loop of its stream.
 */
@NullMarked
package dev.pharos.server.peer.codec;

import org.jspecify.annotations.NullMarked;
