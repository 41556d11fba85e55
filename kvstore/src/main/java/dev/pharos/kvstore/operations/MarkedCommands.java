package dev.pharos.kvstore.operations;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import dev.pharos.raft.model.Payload;
import dev.pharos.wire.proto.etcdserverpb.InternalRaftRequest;
import java.io.IOException;
import java.util.Optional;

/**
 * Finds the commands that have one of Pharos's own fields, without decoding the others. Only members write the
 * outermost fields of a command, so no request of a client can forge such a mark.
 */
final class MarkedCommands {
    /** Bounds the memory that members keep for such commands, and their processing time on the raft loop. */
    static final int MAX_BYTES = 2048;

    private MarkedCommands() {}

    /** Decodes a command if it is short and has this field. */
    static Optional<InternalRaftRequest> parse(Payload command, int field) {
        if (command.size() > MAX_BYTES) {
            return Optional.empty();
        }
        try {
            CodedInputStream fields = CodedInputStream.newInstance(command.array());
            for (int tag = fields.readTag(); tag != 0; tag = fields.readTag()) {
                if (WireFormat.getTagFieldNumber(tag) == field) {
                    return Optional.of(InternalRaftRequest.parseFrom(command.array()));
                }
                fields.skipField(tag);
            }
            return Optional.empty();
        } catch (IOException malformed) {
            // The state machine reports such a command if it is ever committed.
            return Optional.empty();
        }
    }
}
