/**
 * The data that the registry stores about a service, and the layout of its keys. Both the clients and the console read
 * this format.
 */
@NullMarked
package dev.pharos.formats.registry;

import org.jspecify.annotations.NullMarked;
