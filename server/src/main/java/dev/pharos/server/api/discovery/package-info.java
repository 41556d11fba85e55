/**
 * What a member does for the service discovery of its clients: it acknowledges drains for all consumers of a service
 * with one write (ADR 32), and marks the instances whose connection has ended (ADR 51).
 */
@NullMarked
package dev.pharos.server.api.discovery;

import org.jspecify.annotations.NullMarked;
