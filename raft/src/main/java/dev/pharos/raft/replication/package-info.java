/**
 * What a leader knows about each other member, and what it may send to it next.
 *
 * <pre>
 *                 the member accepts
 *      +-------+ ---------------------> +-----------+
 *      | PROBE |                        | REPLICATE |
 *      +-------+ <--------------------- +-----------+
 *        |   ^    rejects, unreachable        |
 *        |   |                                |
 *        |   | sent, failed, or caught up     | the entries it needs were compacted
 *        v   |                                v
 *      +----------+                           |
 *      | SNAPSHOT | <-------------------------+
 *      +----------+
 * </pre>
 */
@NullMarked
package dev.pharos.raft.replication;

import org.jspecify.annotations.NullMarked;
