package dev.pharos.testkit.architecture.planted.leak.internal;

public final class Pipe {}
