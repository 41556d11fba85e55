package dev.pharos.kvstore.watch;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import dev.pharos.kvstore.model.EncodedKeyValue;
import dev.pharos.kvstore.model.Event;
import dev.pharos.kvstore.model.Event.Kind;
import dev.pharos.kvstore.watch.WatchMessage.EncodedEvents;
import dev.pharos.wire.value.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * An event with its encoded forms, which are created when the first watcher needs them and then shared. Owned by the
 * hub's thread.
 */
final class SharedEvent {
    /** The approximate memory of an event besides the bytes of its pair. */
    private static final int OVERHEAD = 240;

    /** The tag of field 11 of {@code WatchResponse}: events. */
    private static final int EVENTS_TAG = 11 << 3 | 2;

    private static final int TYPE_TAG = 1 << 3;
    private static final int KV_TAG = 2 << 3 | 2;
    private static final int PREVIOUS_TAG = 3 << 3 | 2;
    private static final int TYPE_SIZE = 2;

    private final Event event;
    private final Bytes key;
    private boolean previousKnown;
    private boolean isPreviousTooLarge;
    private @Nullable EncodedKeyValue previous;
    private @Nullable EncodedEvents plain;
    private @Nullable EncodedEvents full;

    SharedEvent(Event event) {
        this.event = event;
        this.key = event.key();
        this.previousKnown = event.isCreate() || !event.previous().isPresent();
    }

    Event event() {
        return event;
    }

    Bytes key() {
        return key;
    }

    long revision() {
        return event.revision();
    }

    boolean isPut() {
        return event.kind() == Kind.PUT;
    }

    /** Returns whether the previous pair must still be looked up before {@link #full} can be called. */
    boolean needsPrevious() {
        return !previousKnown;
    }

    /** Sets the previous pair; empty if it has been compacted, and the event is then sent without it. */
    void setPrevious(Optional<EncodedKeyValue> found) {
        previous = found.orElse(null);
        previousKnown = true;
    }

    /** Records that there is no memory for the previous pair, so that watchers that need it can't get this event. */
    void rejectPrevious() {
        previousKnown = true;
        isPreviousTooLarge = true;
    }

    boolean isPreviousTooLarge() {
        return isPreviousTooLarge;
    }

    /** Drops the previous pair that was looked up, or the mark that it is too large. */
    void forgetPrevious() {
        previous = null;
        full = null;
        previousKnown = false;
        isPreviousTooLarge = false;
    }

    EncodedEvents encoded() {
        EncodedEvents encoded = plain;
        if (encoded == null) {
            encoded = encode(null);
            plain = encoded;
        }
        return encoded;
    }

    /**
     * Returns the encoded event with its previous pair, which must have been looked up. If the revision has been
     * compacted since, the previous pair is left out, because other watchers couldn't get it any more.
     */
    EncodedEvents encodedWithPrevious(long compactRevision) {
        EncodedKeyValue previousPair = previous;
        if (previousPair == null || event.revision() <= compactRevision) {
            return encoded();
        }
        EncodedEvents encoded = full;
        if (encoded == null) {
            encoded = encode(previousPair);
            full = encoded;
        }
        return encoded;
    }

    /** Returns an estimate of the memory that the event needs with all its encoded forms. */
    long memoryBytes() {
        long pairBytes = event.kv().encoded().length();
        EncodedKeyValue previousPair = previous;
        return previousPair == null
                ? OVERHEAD + 2 * pairBytes
                : OVERHEAD + 3 * pairBytes + 2L * previousPair.encoded().length();
    }

    private EncodedEvents encode(@Nullable EncodedKeyValue previousPair) {
        Bytes kv = event.kv().encoded();
        int size = (isPut() ? 0 : TYPE_SIZE)
                + fieldSize(kv)
                + (previousPair == null ? 0 : fieldSize(previousPair.encoded()));
        byte[] encoded = new byte[1 + CodedOutputStream.computeUInt32SizeNoTag(size) + size];
        CodedOutputStream out = CodedOutputStream.newInstance(encoded);
        try {
            out.writeUInt32NoTag(EVENTS_TAG);
            out.writeUInt32NoTag(size);
            if (!isPut()) {
                out.writeUInt32NoTag(TYPE_TAG);
                out.writeUInt32NoTag(1);
            }
            writeField(out, KV_TAG, kv);
            if (previousPair != null) {
                writeField(out, PREVIOUS_TAG, previousPair.encoded());
            }
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        List<ByteString> elements = List.of(UnsafeByteOperations.unsafeWrap(encoded));
        return new EncodedEvents(elements, encoded.length);
    }

    private static int fieldSize(Bytes bytes) {
        return 1 + CodedOutputStream.computeUInt32SizeNoTag(bytes.length()) + bytes.length();
    }

    private static void writeField(CodedOutputStream out, int tag, Bytes bytes) throws IOException {
        out.writeUInt32NoTag(tag);
        out.writeUInt32NoTag(bytes.length());
        out.writeRawBytes(bytes.toByteString());
    }
}
