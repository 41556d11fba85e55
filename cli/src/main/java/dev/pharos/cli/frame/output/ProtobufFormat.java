package dev.pharos.cli.frame.output;

import com.google.protobuf.Message;
import dev.pharos.wire.proto.etcdserverpb.WatchResponse;

/** {@code --write-out=protobuf}: the encoded messages without any delimiters. */
final class ProtobufFormat extends ResponseFormat {

    ProtobufFormat(OutputBuffer buffer) {
        super("protobuf", buffer);
    }

    @Override
    void message(Message message) {
        buffer.raw(message.toByteArray());
    }

    @Override
    public void watch(WatchResponse response) {
        message(response.toBuilder().clearWatchId().clearCancelReason().build());
    }
}
