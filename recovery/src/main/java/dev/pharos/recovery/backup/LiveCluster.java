package dev.pharos.recovery.backup;

import dev.pharos.client.Client;
import java.time.Duration;

/** The running cluster that a backup or an undo works on, with the timeout for each call. */
public record LiveCluster(Client client, Duration timeout) {}
