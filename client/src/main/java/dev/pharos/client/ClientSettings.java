package dev.pharos.client;

import dev.pharos.client.internal.CallbackDispatcher;
import dev.pharos.client.internal.Namespace;
import java.time.Duration;

/** The settings of a client that don't concern its connections. */
record ClientSettings(Namespace namespace, Duration callTimeout, CallbackDispatcher dispatcher) {}
