package dev.pharos.cli.frame.output;

/** The common part of all output formats. */
public interface NamedFormat {
    /** The name for {@code --write-out}. */
    String name();

    /** The exception for a response that the format doesn't support. */
    default UnsupportedFormatException unsupported() {
        return new UnsupportedFormatException(name());
    }

    /** The output format doesn't support this response. */
    final class UnsupportedFormatException extends RuntimeException {
        private static final long serialVersionUID = 1;

        UnsupportedFormatException(String format) {
            super(format + " not supported as output format");
        }
    }
}
