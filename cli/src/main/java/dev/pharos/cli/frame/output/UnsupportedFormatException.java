package dev.pharos.cli.frame.output;

/** The output format doesn't support this response. */
public final class UnsupportedFormatException extends RuntimeException {
    private static final long serialVersionUID = 1;

    UnsupportedFormatException(String format) {
        super(format + " not supported as output format");
    }
}
