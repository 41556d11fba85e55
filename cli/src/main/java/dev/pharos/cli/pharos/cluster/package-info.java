/** {@code pharos init} and {@code pharos cluster}, for clusters on several machines and on this one. */
@NullMarked
package dev.pharos.cli.pharos.cluster;

import org.jspecify.annotations.NullMarked;
