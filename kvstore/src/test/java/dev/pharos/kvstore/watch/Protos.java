package dev.pharos.kvstore.watch;

import dev.pharos.kvstore.model.Event;
import dev.pharos.kvstore.watch.WatchSpec.WatchFlag;
import dev.pharos.wire.proto.etcdserverpb.WatchCreateRequest;
import dev.pharos.wire.proto.etcdserverpb.WatchCreateRequest.FilterType;
import dev.pharos.wire.proto.mvccpb.Event.EventType;
import dev.pharos.wire.proto.mvccpb.KeyValue;
import java.util.List;

/** Converts events and watch parameters to protobuf messages. */
final class Protos {
    private Protos() {}

    static List<dev.pharos.wire.proto.mvccpb.Event> events(List<Event> events) {
        return events.stream().map(Protos::event).toList();
    }

    static dev.pharos.wire.proto.mvccpb.Event event(Event event) {
        try {
            return dev.pharos.wire.proto.mvccpb.Event.newBuilder()
                    .setType(event.kind() == Event.Kind.PUT ? EventType.PUT : EventType.DELETE)
                    .setKv(KeyValue.parseFrom(event.kv().encoded().toByteString()))
                    .build();
        } catch (com.google.protobuf.InvalidProtocolBufferException wrong) {
            throw new AssertionError(wrong);
        }
    }

    static WatchCreateRequest request(WatchSpec spec) {
        WatchCreateRequest.Builder request = WatchCreateRequest.newBuilder()
                .setWatchId(spec.watchId())
                .setKey(spec.range().key().toByteString())
                .setRangeEnd(spec.range().rangeEnd().toByteString())
                .setStartRevision(spec.startRevision())
                .setPrevKv(spec.flags().contains(WatchFlag.PREVIOUS))
                .setProgressNotify(spec.flags().contains(WatchFlag.PROGRESS))
                .setFragment(spec.flags().contains(WatchFlag.FRAGMENT));
        if (spec.flags().contains(WatchFlag.NO_PUT)) {
            request.addFilters(FilterType.NOPUT);
        }
        if (spec.flags().contains(WatchFlag.NO_DELETE)) {
            request.addFilters(FilterType.NODELETE);
        }
        return request.build();
    }
}
