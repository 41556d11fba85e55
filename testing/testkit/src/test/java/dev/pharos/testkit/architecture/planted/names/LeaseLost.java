package dev.pharos.testkit.architecture.planted.names;

/** An exception whose name doesn't end in Exception. */
final class LeaseLost extends RuntimeException {
    private static final long serialVersionUID = 1L;
}
