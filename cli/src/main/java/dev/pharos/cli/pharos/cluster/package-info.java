/**
 * The commands of {@code pharos cluster}, which run a cluster on this machine. The members are processes of their own.
 */
@NullMarked
package dev.pharos.cli.pharos.cluster;

import org.jspecify.annotations.NullMarked;
