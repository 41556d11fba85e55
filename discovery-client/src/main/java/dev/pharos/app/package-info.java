/** The entry point for an application. Start with {@link dev.pharos.app.Pharos}. */
@NullMarked
package dev.pharos.app;

import org.jspecify.annotations.NullMarked;
