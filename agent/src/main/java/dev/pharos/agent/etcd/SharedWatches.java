package dev.pharos.agent.etcd;

import dev.pharos.agent.etcd.WatchFeed.Topic;
import dev.pharos.agent.memory.AgentMemoryPlan;
import dev.pharos.wire.value.KeyRange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Serves the watches of all local clients from as few watches on the cluster as possible. Callers share a feed only if
 * they have the same credentials, so the cluster itself decides who may see each event.
 */
final class SharedWatches {
    private static final long MAX_FEED_HISTORY_BYTES = 4 << 20;

    private final Upstream upstream;
    private final List<KeyRange> followed;
    private final int maxSharedFeeds;

    /** The shared feeds, the oldest first. */
    private final Map<Topic, List<WatchFeed>> feeds = new HashMap<>();

    private final Set<WatchFeed> sharedFeeds = new HashSet<>();
    private final Set<WatchFeed> privateFeeds = new HashSet<>();
    private int watchCount;

    /** @param followed ranges within which watches of different keys also share a feed */
    SharedWatches(Upstream upstream, List<KeyRange> followed, int maxSharedFeeds) {
        this.maxSharedFeeds = maxSharedFeeds;
        this.upstream = upstream;

        this.followed = List.copyOf(followed);
    }

    /** Returns the number of watches on the cluster. */
    int feedCount() {
        return sharedFeeds.size() + privateFeeds.size();
    }

    /** Returns the number of watches of local clients. */
    int watchCount() {
        return watchCount;
    }

    void addWatch() {
        watchCount++;
    }

    void removeWatch() {
        watchCount--;
    }

    /** Returns the followed range that contains these keys, or else the keys. */
    KeyRange widen(KeyRange keys) {
        return followed.stream().filter(range -> range.covers(keys)).findFirst().orElse(keys);
    }

    /** Returns the shared feeds that have or will get all events from a revision on, the oldest first. */
    Stream<WatchFeed> find(Topic topic, long startRevision) {
        return feeds.getOrDefault(topic, List.of()).stream().filter(feed -> feed.canServe(startRevision));
    }

    /** Opens a feed for all to share, unless there are too many: each takes a stream, and servers limit those. */
    Optional<WatchFeed> openShared(Topic topic, long startRevision) {
        if (sharedFeeds.size() >= maxSharedFeeds) {
            return Optional.empty();
        }
        WatchFeed feed = open(new UpstreamWatchStream(upstream, topic.caller()), topic, startRevision);
        feeds.computeIfAbsent(topic, first -> new ArrayList<>(1)).add(feed);
        sharedFeeds.add(feed);
        // The history that each feed may keep has shrunk. An idle feed would not trim itself.
        sharedFeeds.forEach(WatchFeed::trim);
        return Optional.of(feed);
    }

    /** Opens a feed for one subscriber, on a stream with others. */
    WatchFeed openPrivate(UpstreamWatchStream stream, Topic topic, long startRevision) {
        WatchFeed feed = open(stream, topic, startRevision);
        privateFeeds.add(feed);
        return feed;
    }

    private WatchFeed open(UpstreamWatchStream stream, Topic topic, long startRevision) {
        WatchFeed feed = new WatchFeed(this, upstream, stream, topic, startRevision);
        feed.start();
        return feed;
    }

    /** Returns an older feed that a subscriber has caught up with. Moving there lets the younger one close. */
    Optional<WatchFeed> findOlder(WatchFeed current, long nextRevision) {
        for (WatchFeed feed : feeds.getOrDefault(current.topic(), List.of())) {
            if (feed == current) {
                break;
            }
            if (feed.canServe(nextRevision) && feed.revision() >= nextRevision - 1) {
                return Optional.of(feed);
            }
        }
        return Optional.empty();
    }

    void remove(WatchFeed feed) {
        privateFeeds.remove(feed);
        if (sharedFeeds.remove(feed)) {
            feeds.computeIfPresent(feed.topic(), (topic, siblings) -> {
                siblings.remove(feed);
                return siblings.isEmpty() ? null : siblings;
            });
        }
    }

    /** Returns how much a feed may keep of the events that its fastest subscriber has taken. */
    long historyLimitBytes(WatchFeed feed) {
        return sharedFeeds.contains(feed)
                ? Math.min(MAX_FEED_HISTORY_BYTES, AgentMemoryPlan.WATCH_HISTORY_BYTES / sharedFeeds.size())
                : 0;
    }
}
