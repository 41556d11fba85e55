package dev.pharos.testkit.architecture.planted.names.util;

/** A class with a good name in a package with a meaningless one. */
final class Plain {}
