package dev.pharos.cli.frame.output;

/** The notation for keys, values and ids, as chosen by {@code --hex}. */
public enum ByteDisplay {
    PLAIN,
    HEX
}
