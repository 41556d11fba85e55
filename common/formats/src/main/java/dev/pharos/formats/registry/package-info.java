/** What the registry stores about a service, and under which keys. Clients and the console read it alike. */
@NullMarked
package dev.pharos.formats.registry;

import org.jspecify.annotations.NullMarked;
