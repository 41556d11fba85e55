/**
 * The commands for whoever is on call: {@code pharos doctor} says what is wrong, {@code pharos top} who causes it, and
 * {@code pharos quota} limits it. Members do the work, and these print the pages of their console.
 */
@NullMarked
package dev.pharos.cli.pharos.operate;

import org.jspecify.annotations.NullMarked;
