package dev.pharos.cli.frame.output;

import dev.pharos.cli.frame.output.ResponseFormat.ByteDisplay;
import java.util.Optional;

/** Creates output formats by name. */
public final class ResponseFormats {
    private ResponseFormats() {}

    public static Optional<ResponseFormat> named(String name, OutputBuffer buffer, ByteDisplay display) {
        return switch (name) {
            case "simple" -> Optional.of(new SimpleFormat(buffer, display, SimpleFormat.Parts.KEYS_AND_VALUES));
            case "json" -> Optional.of(new JsonFormat(buffer, display));
            case "fields" -> Optional.of(new FieldsFormat(buffer, display));
            case "table" -> Optional.of(new TableFormat(buffer));
            case "protobuf" -> Optional.of(new ProtobufFormat(buffer));
            default -> Optional.empty();
        };
    }

    /** The simple format without keys. */
    public static ResponseFormat valuesOnly(OutputBuffer buffer, ByteDisplay display) {
        return new SimpleFormat(buffer, display, SimpleFormat.Parts.VALUES);
    }
}
