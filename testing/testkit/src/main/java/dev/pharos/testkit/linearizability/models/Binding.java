package dev.pharos.testkit.linearizability.models;

import java.util.Optional;

/** A key with its value, or without a value if the map doesn't contain the key. */
public record Binding<K, V>(K key, Optional<V> value) {}
