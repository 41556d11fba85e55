package dev.pharos.kvstore.apply;

import com.google.protobuf.CodedInputStream;
import dev.pharos.kvstore.model.RangeQuery.RangeResult;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import dev.pharos.wire.proto.etcdserverpb.ResponseHeader;
import dev.pharos.wire.proto.mvccpb.KeyValue;
import java.io.IOException;

/** Converts range results into protobuf responses. */
public final class RangeResponseMapper {
    private RangeResponseMapper() {}

    public static RangeResponse toResponse(ResponseHeader header, RangeResult result) {
        RangeResponse.Builder response = RangeResponse.newBuilder()
                .setHeader(header)
                .setMore(result.more())
                .setCount(result.count());
        result.kvs().forEach(pair -> response.addKvs(toMessage(pair)));
        return response.build();
    }

    static KeyValue toMessage(dev.pharos.kvstore.model.EncodedKeyValue pair) {
        try {
            CodedInputStream in = pair.encoded().toByteString().newCodedInput();
            // The parsed message shares the bytes of the pair: copies would double the memory of a large response.
            in.enableAliasing(true);
            return KeyValue.parseFrom(in);
        } catch (IOException ownEncoding) {
            throw new IllegalStateException("the store is damaged: a key-value pair cannot be parsed", ownEncoding);
        }
    }
}
