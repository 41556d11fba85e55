/**
 * The Raft log as the core sees it: the entries in memory, and which of them are committed, on disk, and applied.
 *
 * <pre>
 *      base        applied     handed to apply   persisted    handed to disk   last
 *        |            |              |               |              |            |
 *   -----+============+==============+===============+==============+============+
 *   gone |            ...entries in memory...                       | not yet handed out
 * </pre>
 *
 * <p>All entries after the newest snapshot stay in memory, and some before it, for lagging followers. The terms of
 * earlier positions are known as far back as the log on disk goes, so that a leader can have these entries read.
 */
@NullMarked
package dev.pharos.raft.log;

import org.jspecify.annotations.NullMarked;
