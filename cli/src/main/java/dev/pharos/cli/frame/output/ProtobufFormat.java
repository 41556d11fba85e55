package dev.pharos.cli.frame.output;

import com.google.protobuf.Message;
import dev.pharos.wire.proto.etcdserverpb.LeaseLeasesResponse;
import dev.pharos.wire.proto.etcdserverpb.WatchResponse;

/** {@code --write-out=protobuf}: the encoded messages without any delimiters. */
final class ProtobufFormat extends MessageFormat {
    private final OutputBuffer buffer;

    ProtobufFormat(OutputBuffer buffer) {
        this.buffer = buffer;
    }

    @Override
    public String name() {
        return "protobuf";
    }

    @Override
    void message(Message message) {
        buffer.raw(message.toByteArray());
    }

    @Override
    public void watch(WatchResponse response) {
        message(response.toBuilder().clearWatchId().clearCancelReason().build());
    }

    @Override
    public void leases(LeaseLeasesResponse response) {
        message(response);
    }
}
