/**
 * The encodings of etcd's raftpb: a small protobuf writer and reader, and one codec for each value that is stored or
 * sent. Scalars are written even if they are zero, as in etcd. Readers accept missing scalars and skip unknown fields.
 *
 * <p>Malformed bytes always lead to a {@link MalformedRecordException}, never to another exception or to an allocation
 * larger than the input.
 *
 * <p>Threads: any; a writer or reader is used by one thread at a time.
 */
@NullMarked
package dev.pharos.raft.codec;

import org.jspecify.annotations.NullMarked;
