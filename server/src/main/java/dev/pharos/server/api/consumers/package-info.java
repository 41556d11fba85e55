/** Acknowledges drains for all clients that follow a service through this member, with one write (ADR 32). */
@NullMarked
package dev.pharos.server.api.consumers;

import org.jspecify.annotations.NullMarked;
