/**
 * {@link dev.pharos.cli.training.EtcdctlTrainingRun}, a short run of {@code etcdctl} in which the JVM records the
 * classes for its archive, and {@link dev.pharos.cli.training.TrainingServer}, which other programs use for the same.
 *
 * <p>Threads: the main thread, and one of the stub server.
 */
@NullMarked
package dev.pharos.cli.training;

import org.jspecify.annotations.NullMarked;
