/** Values and exceptions that the whole client uses: endpoints, keys with their values, and failed calls. */
@NullMarked
package dev.pharos.client.model;

import org.jspecify.annotations.NullMarked;
