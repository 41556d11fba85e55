package dev.pharos.testkit.architecture.planted.names;

/** A class and a nested class whose names end in meaningless words. */
final class LeaseManager {
    record StoreImpl() {}
}
