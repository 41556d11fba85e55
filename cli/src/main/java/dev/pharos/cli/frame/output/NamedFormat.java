package dev.pharos.cli.frame.output;

/** The common part of all output formats. */
public interface NamedFormat {
    /** The name for {@code --write-out}. */
    String name();

    /** The exception for a response that the format doesn't support. */
    default UnsupportedFormatException unsupported() {
        return new UnsupportedFormatException(name());
    }
}
