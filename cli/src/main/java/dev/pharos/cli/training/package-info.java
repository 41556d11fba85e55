/**
 * <b>What lives here.</b> {@link dev.pharos.cli.training.EtcdctlTrainingRun}, a short run of {@code etcdctl} in
 * which the JVM records the classes for its archive, and {@link dev.pharos.cli.training.TrainingServer}, which
 * other programs use for the same.
 *
 * <p><b>Where it stands.</b> Above the program. The launcher runs it once.
 *
 * <p><b>Thread.</b> The main thread, and one of the stub server.
 *
 * <p><b>May use.</b> The root package, {@code runtime}, gRPC, {@code wire}.
 */
@NullMarked
package dev.pharos.cli.training;

import org.jspecify.annotations.NullMarked;
