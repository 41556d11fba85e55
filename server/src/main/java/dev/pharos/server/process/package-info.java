/** Connects the parts of a member: its listeners with their services, adapters between the parts, and systemd. */
@NullMarked
package dev.pharos.server.process;

import org.jspecify.annotations.NullMarked;
