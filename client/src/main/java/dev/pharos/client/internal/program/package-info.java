/** What the agent and {@code haproxy-template} share: connection flags, an HTTP server, metrics, and systemd. */
@NullMarked
package dev.pharos.client.internal.program;

import org.jspecify.annotations.NullMarked;
