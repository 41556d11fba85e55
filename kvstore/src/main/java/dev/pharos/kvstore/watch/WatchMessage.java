package dev.pharos.kvstore.watch;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import dev.pharos.kvstore.model.EncodedKeyValue;
import dev.pharos.kvstore.model.Event;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A response on a watch stream, which encodes itself as a {@code WatchResponse}. The encoded events are shared between
 * watchers.
 *
 * @param revision the revision of the header; 0 only if a compaction has canceled the watch
 * @param watchId {@link #NO_WATCH} if the watch couldn't be created, or for the stream as a whole
 * @param compactRevision not 0 if a compaction has canceled the watch
 * @param cancelReason set if the watch couldn't be created or can't continue
 */
public record WatchMessage(
        Kind kind, long revision, long watchId, long compactRevision, String cancelReason, EncodedEvents events) {
    static final long NO_WATCH = -1;

    private static final int HEADER = 1;
    private static final int WATCH_ID = 2;
    private static final int CREATED = 3;
    private static final int CANCELED = 4;
    private static final int COMPACT_REVISION = 5;
    private static final int CANCEL_REASON = 6;
    private static final int FRAGMENT = 7;

    /** The kind of response. */
    enum Kind {
        CREATED,
        /** The watch couldn't be created. Encoded as created and canceled at the same time. */
        REJECTED,
        CANCELED,
        EVENTS,
        /** Events that continue in the next response. */
        FRAGMENT,
        PROGRESS
    }

    static WatchMessage created(long revision, long watchId) {
        return new WatchMessage(Kind.CREATED, revision, watchId, 0, "", EncodedEvents.NONE);
    }

    static WatchMessage rejected(long revision, String reason) {
        return new WatchMessage(Kind.REJECTED, revision, NO_WATCH, 0, reason, EncodedEvents.NONE);
    }

    static WatchMessage canceled(long revision, long watchId) {
        return new WatchMessage(Kind.CANCELED, revision, watchId, 0, "", EncodedEvents.NONE);
    }

    static WatchMessage failed(long revision, long watchId, String reason) {
        return new WatchMessage(Kind.CANCELED, revision, watchId, 0, reason, EncodedEvents.NONE);
    }

    static WatchMessage compacted(long watchId, long compactRevision) {
        return new WatchMessage(Kind.CANCELED, 0, watchId, compactRevision, "", EncodedEvents.NONE);
    }

    static WatchMessage progress(long revision, long watchId) {
        return new WatchMessage(Kind.PROGRESS, revision, watchId, 0, "", EncodedEvents.NONE);
    }

    public static WatchMessage events(long revision, long watchId, EncodedEvents events) {
        return new WatchMessage(Kind.EVENTS, revision, watchId, 0, "", events);
    }

    static WatchMessage fragment(long revision, long watchId, EncodedEvents events) {
        return new WatchMessage(Kind.FRAGMENT, revision, watchId, 0, "", events);
    }

    boolean isCreated() {
        return kind == Kind.CREATED || kind == Kind.REJECTED;
    }

    public boolean isCanceled() {
        return kind == Kind.CANCELED || kind == Kind.REJECTED;
    }

    boolean isFragment() {
        return kind == Kind.FRAGMENT;
    }

    /** Returns the exact number of bytes that {@code writeTo} writes. */
    public int encodedSize(ResponseOrigin origin) {
        return Math.addExact(headSize(origin), events.size());
    }

    public void writeTo(CodedOutputStream out, ResponseOrigin origin) throws IOException {
        out.writeTag(HEADER, WireFormat.WIRETYPE_LENGTH_DELIMITED);
        out.writeUInt32NoTag(origin.headerSize(revision));
        origin.writeHeader(out, revision);
        ResponseOrigin.writeUnsigned(out, WATCH_ID, watchId);
        ResponseOrigin.writeUnsigned(out, CREATED, isCreated() ? 1 : 0);
        ResponseOrigin.writeUnsigned(out, CANCELED, isCanceled() ? 1 : 0);
        ResponseOrigin.writeUnsigned(out, COMPACT_REVISION, compactRevision);
        if (!cancelReason.isEmpty()) {
            out.writeString(CANCEL_REASON, cancelReason);
        }
        ResponseOrigin.writeUnsigned(out, FRAGMENT, isFragment() ? 1 : 0);
        for (ByteString part : events.parts()) {
            out.writeRawBytes(part);
        }
    }

    public byte[] toByteArray(ResponseOrigin origin) {
        byte[] encoded = new byte[encodedSize(origin)];
        try {
            writeTo(CodedOutputStream.newInstance(encoded), origin);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return encoded;
    }

    private int headSize(ResponseOrigin origin) {
        int header = origin.headerSize(revision);
        return CodedOutputStream.computeTagSize(HEADER)
                + CodedOutputStream.computeUInt32SizeNoTag(header)
                + header
                + ResponseOrigin.unsignedSize(WATCH_ID, watchId)
                + ResponseOrigin.unsignedSize(CREATED, isCreated() ? 1 : 0)
                + ResponseOrigin.unsignedSize(CANCELED, isCanceled() ? 1 : 0)
                + ResponseOrigin.unsignedSize(COMPACT_REVISION, compactRevision)
                + (cancelReason.isEmpty() ? 0 : CodedOutputStream.computeStringSize(CANCEL_REASON, cancelReason))
                + ResponseOrigin.unsignedSize(FRAGMENT, isFragment() ? 1 : 0);
    }

    /**
     * The field {@code events} of a {@code WatchResponse}, encoded with its tags. Watchers can share the bytes.
     *
     * @param parts whole events; each part can be sent as a fragment
     * @param size the total size in bytes
     */
    public record EncodedEvents(List<ByteString> parts, int size) {
        static final EncodedEvents NONE = new EncodedEvents(List.of(), 0);

        private static final int EVENTS = 11;
        private static final int TYPE = 1;
        private static final int KV = 2;
        private static final int PREVIOUS = 3;

        /** Creates events from this list without a copy; the caller must not change the list afterwards. */
        static EncodedEvents of(List<ByteString> parts) {
            int size = 0;
            for (ByteString part : parts) {
                size = Math.addExact(size, part.size());
            }
            return new EncodedEvents(parts, size);
        }

        /** Returns the number of bytes that an event adds to a response. */
        static int sizeOf(Event event, @Nullable EncodedKeyValue previous) {
            return (int) EncodedKeyValue.sizeInResponse(bodySize(event, previous));
        }

        private static int bodySize(Event event, @Nullable EncodedKeyValue previous) {
            return ResponseOrigin.unsignedSize(TYPE, typeOf(event)) + fieldSize(event.kv()) + fieldSize(previous);
        }

        private static int typeOf(Event event) {
            return event.kind() == Event.Kind.PUT ? 0 : 1;
        }

        private static int fieldSize(@Nullable EncodedKeyValue pair) {
            return pair == null
                    ? 0
                    : (int) EncodedKeyValue.sizeInResponse(pair.encoded().length());
        }

        /** Encodes events whose total size is known. Each part is as large as allowed, and has at least one event. */
        static final class Builder {
            private final List<ByteString> parts = new ArrayList<>(1);
            private final int maxPartBytes;
            private int remainingBytes;
            private byte[] part = {};
            private int partBytes;

            Builder(int totalBytes, int maxPartBytes) {
                this.remainingBytes = totalBytes;
                this.maxPartBytes = maxPartBytes;
            }

            void add(Event event, @Nullable EncodedKeyValue previous) {
                int size = sizeOf(event, previous);
                if (size > part.length - partBytes) {
                    completePart();
                    part = new byte[Math.max(size, Math.min(remainingBytes, maxPartBytes))];
                }
                CodedOutputStream out = CodedOutputStream.newInstance(part, partBytes, size);
                try {
                    out.writeTag(EVENTS, WireFormat.WIRETYPE_LENGTH_DELIMITED);
                    out.writeUInt32NoTag(bodySize(event, previous));
                    ResponseOrigin.writeUnsigned(out, TYPE, typeOf(event));
                    out.writeBytes(KV, event.kv().encoded().toByteString());
                    if (previous != null) {
                        out.writeBytes(PREVIOUS, previous.encoded().toByteString());
                    }
                } catch (IOException impossible) {
                    throw new UncheckedIOException(impossible);
                }
                partBytes += size;
                remainingBytes -= size;
            }

            private void completePart() {
                if (partBytes > 0) {
                    parts.add(UnsafeByteOperations.unsafeWrap(part, 0, partBytes));
                    partBytes = 0;
                }
            }

            EncodedEvents build() {
                completePart();
                return of(parts);
            }
        }
    }

    /** Cluster id, member id and term of a response header. */
    public record ResponseOrigin(long clusterId, long memberId, long raftTerm) {
        private static final int CLUSTER_ID = 1;
        private static final int MEMBER_ID = 2;
        private static final int REVISION = 3;
        private static final int RAFT_TERM = 4;

        int headerSize(long revision) {
            return unsignedSize(CLUSTER_ID, clusterId)
                    + unsignedSize(MEMBER_ID, memberId)
                    + unsignedSize(REVISION, revision)
                    + unsignedSize(RAFT_TERM, raftTerm);
        }

        void writeHeader(CodedOutputStream out, long revision) throws IOException {
            writeUnsigned(out, CLUSTER_ID, clusterId);
            writeUnsigned(out, MEMBER_ID, memberId);
            writeUnsigned(out, REVISION, revision);
            writeUnsigned(out, RAFT_TERM, raftTerm);
        }

        static int unsignedSize(int field, long number) {
            return number == 0 ? 0 : CodedOutputStream.computeUInt64Size(field, number);
        }

        static void writeUnsigned(CodedOutputStream out, int field, long number) throws IOException {
            if (number != 0) {
                out.writeUInt64(field, number);
            }
        }
    }
}
