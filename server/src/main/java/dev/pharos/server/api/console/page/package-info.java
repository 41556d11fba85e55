/**
 * The data of the console's pages as JSON, one class for each page, and Prometheus' discovery. {@link PageRenderer}
 * finds a page by its name; {@code docs/reference/console-api.md} describes them.
 *
 * <p>Pages only read, and only through a {@code KeyReader}, which hides what the user may not read. They rely on the
 * key layouts of the recipes and {@code haproxy-template} without using their code; the module {@code console-tests}
 * checks that they agree.
 *
 * <p>Threads: pages block, so they run on the console's own threads. Each request belongs to one thread.
 */
@NullMarked
package dev.pharos.server.api.console.page;

import org.jspecify.annotations.NullMarked;
