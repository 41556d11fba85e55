package dev.pharos.kvstore.watch;

import com.google.protobuf.ByteString;
import dev.pharos.kvstore.watch.WatchMessage.EncodedEvents;
import dev.pharos.kvstore.watch.WatchSpec.WatchFlag;
import java.util.ArrayList;
import java.util.List;

/** Sends events to watchers, in fragments if a watcher allows it, and counts them. Owned by the hub's thread. */
final class EventSender {
    /** An upper bound for the size of a response without its events. */
    private static final int MAX_HEADER_BYTES = 64;

    private final int fragmentBytes;
    private long sent;

    EventSender(int fragmentBytes) {
        this.fragmentBytes = fragmentBytes;
    }

    void send(Watcher watcher, long revision, EncodedEvents events) {
        if (events.size() + MAX_HEADER_BYTES > fragmentBytes && events.count() > 1 && watcher.has(WatchFlag.FRAGMENT)) {
            sendFragments(watcher, revision, events.elements());
        } else {
            watcher.range.stream.sink.send(WatchMessage.events(revision, watcher.id, events));
        }
        watcher.markHadEvents();
        sent += events.count();
    }

    /** Makes each fragment as large as allowed. An event is never split, so a fragment contains at least one. */
    private void sendFragments(Watcher watcher, long revision, List<ByteString> elements) {
        List<ByteString> fragment = new ArrayList<>();
        long size = MAX_HEADER_BYTES;
        for (ByteString element : elements) {
            if (!fragment.isEmpty() && size + element.size() > fragmentBytes) {
                watcher.range.stream.sink.send(WatchMessage.fragment(revision, watcher.id, EncodedEvents.of(fragment)));
                fragment = new ArrayList<>();
                size = MAX_HEADER_BYTES;
            }
            fragment.add(element);
            size += element.size();
        }
        watcher.range.stream.sink.send(WatchMessage.events(revision, watcher.id, EncodedEvents.of(fragment)));
    }

    long drainSentCount() {
        long taken = sent;
        sent = 0;
        return taken;
    }
}
