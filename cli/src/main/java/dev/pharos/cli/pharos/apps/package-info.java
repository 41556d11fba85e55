/** The commands of {@code pharos apps}, which create applications and their credentials. */
@NullMarked
package dev.pharos.cli.pharos.apps;

import org.jspecify.annotations.NullMarked;
