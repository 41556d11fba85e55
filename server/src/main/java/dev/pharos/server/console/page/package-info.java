/**
 * <b>What lives here.</b> The data of the console's pages as JSON, one class for each page, and Prometheus' discovery.
 * {@link dev.pharos.server.console.page.PageRenderer} finds a page by its name; {@code docs/reference/console-api.md} describes
 * them.
 *
 * <p><b>Where it stands.</b> Between the console's HTTP handlers and the store. Pages only read, and only through a
 * {@code KeyReader}, which hides what the user may not read. They know the key layouts of the discovery client, the
 * recipes and {@code haproxy-template} without using their code; the module {@code console-tests} checks that they
 * agree.
 *
 * <p><b>Thread.</b> Pages block, so they run on the console's own threads. Each request belongs to one thread.
 *
 * <p><b>May use.</b> {@code console.cluster}.
 */
@NullMarked
package dev.pharos.server.console.page;

import org.jspecify.annotations.NullMarked;
