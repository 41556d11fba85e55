/**
 * Eureka's REST API. An instance is a key with a lease of its own, written with the permissions of the caller. The
 * agent keeps nothing about it, so each request may go to another agent. All state belongs to the event loop of the
 * server.
 */
@NullMarked
package dev.pharos.agent.compat.eureka;

import org.jspecify.annotations.NullMarked;
