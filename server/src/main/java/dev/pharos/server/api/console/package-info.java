/** The HTTP side of the web console. {@link WebConsole} explains the design. */
@NullMarked
package dev.pharos.server.api.console;

import org.jspecify.annotations.NullMarked;
