/**
 * Attacks by misbehaving clients and peers on a server process with the default heap, and a well-behaved client that
 * must be served meanwhile.
 *
 * <pre>
 *   Attack ---- sockets of a Target ----> AttackedServer <---- puts, gets, pages ---- HonestClient
 *                                               |
 *                          it survives, serves and releases its memory
 * </pre>
 *
 * <p>Outside the server: the tests use only its ports. To add an attack, add a constant to an enum that implements
 * {@code Attack}. A new enum also needs an entry in {@code AttackTest}.
 *
 * <p>Threads: each connection of an attack has its own thread, and so does the well-behaved client. The test's thread
 * checks the results.
 */
@NullMarked
package dev.pharos.server.hostile;

import org.jspecify.annotations.NullMarked;
