/** What the registry stores about a service, and under which keys. Clients and the console read it alike. */
@NullMarked
package dev.pharos.wire.registry;

import org.jspecify.annotations.NullMarked;
