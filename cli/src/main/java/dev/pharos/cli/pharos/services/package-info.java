/** The commands {@code pharos services} and {@code pharos sites}, which read and change the registry. */
@NullMarked
package dev.pharos.cli.pharos.services;

import org.jspecify.annotations.NullMarked;
