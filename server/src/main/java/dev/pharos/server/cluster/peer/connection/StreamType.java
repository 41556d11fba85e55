package dev.pharos.server.cluster.peer.connection;

import dev.pharos.raft.model.RaftMessage;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Consumer;

/** The two kinds of streams between members. */
public enum StreamType {
    /** Log entries, in a compact encoding that mostly omits their term and index, and forwarded proposals. */
    APPEND("msgapp"),
    /** All other Raft messages. */
    MESSAGE("message");

    public static final String PATH = "/raft/stream/";

    private final String pathName;

    StreamType(String pathName) {
        this.pathName = pathName;
    }

    public static Optional<StreamType> ofPathName(String pathName) {
        return Arrays.stream(values())
                .filter(type -> type.pathName.equals(pathName))
                .findFirst();
    }

    public String pathName() {
        return pathName;
    }

    /** The path at which a member requests the stream that leads to it. */
    String path(long receiver) {
        return PATH + pathName + "/" + Long.toHexString(receiver);
    }

    public FrameEncoder newEncoder() {
        return switch (this) {
            case APPEND -> new AppendStreamEncoder();
            case MESSAGE -> new MessageStreamEncoder();
        };
    }

    /**
     * Creates a decoder for a stream between two members.
     *
     * @param maxBytes the longest message that is accepted
     */
    FrameDecoder newDecoder(long from, long to, int maxBytes, Consumer<RaftMessage> listener) {
        return switch (this) {
            case APPEND -> new AppendStreamDecoder(from, to, maxBytes, listener);
            case MESSAGE -> new MessageStreamDecoder(maxBytes, listener);
        };
    }
}
