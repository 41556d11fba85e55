/**
 * The records of the log files: their frames, the running checksum that connects them, the small values that only the
 * log uses, and the check whether a damaged record was torn by a power failure ({@link
 * dev.pharos.raft.storage.record.TornWriteDetector}).
 *
 * <p>The format of a record on disk:
 *
 * <pre>
 *   8 bytes, little-endian                    the record (walpb.Record)            0-7 zeros
 *  +-----------------------------+-------------------------------------------+-----------+
 *  | 0x80 + padding | 56 bit len | 1 type : varint, 2 crc : varint, 3 data   |  padding  |
 *  +-----------------------------+-------------------------------------------+-----------+
 *   a length of 0 is the end of the log          crc = CRC-32C over the data of all records so far
 * </pre>
 */
@NullMarked
package dev.pharos.raft.storage.record;

import org.jspecify.annotations.NullMarked;
