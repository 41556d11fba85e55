package dev.pharos.kvstore.apply;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import dev.pharos.kvstore.cluster.MemberJson;
import dev.pharos.wire.proto.etcdserverpb.InternalRaftRequest;
import dev.pharos.wire.proto.etcdserverpb.Request;
import dev.pharos.wire.proto.membershippb.Attributes;
import dev.pharos.wire.proto.membershippb.ClusterMemberAttrSetRequest;
import dev.pharos.wire.proto.membershippb.ClusterVersionSetRequest;
import java.io.IOException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Translates the v2 log entries with which members of etcd up to 3.5 publish their attributes and the cluster version.
 * All other v2 entries belong to the v2 store.
 */
final class V2RequestTranslator {
    private static final String PUT = "PUT";
    private static final ByteString CLUSTER = ByteString.copyFromUtf8("/0/");
    private static final String VERSION = "/0/version";
    private static final Pattern ATTRIBUTES = Pattern.compile("/0/members/([0-9a-f]{1,16})/attributes");

    private V2RequestTranslator() {}

    /** Whether an entry is a v2 request: its field 2, the method, follows the id. A v3 command has no such field. */
    static boolean isV2Request(byte[] entry) throws IOException {
        CodedInputStream in = CodedInputStream.newInstance(entry);
        int tag = in.readTag();
        if (WireFormat.getTagFieldNumber(tag) == Request.ID_FIELD_NUMBER) {
            in.skipField(tag);
            tag = in.readTag();
        }
        return WireFormat.getTagFieldNumber(tag) == Request.METHOD_FIELD_NUMBER;
    }

    /** Returns the equivalent v3 command, if there is one. */
    static Optional<InternalRaftRequest> translate(Request request) {
        if (!request.getPathBytes().startsWith(CLUSTER) || !request.getMethod().equals(PUT)) {
            return Optional.empty();
        }
        InternalRaftRequest.Builder translated =
                InternalRaftRequest.newBuilder().setID(request.getID());
        if (request.getPath().equals(VERSION)) {
            return Optional.of(translated
                    .setClusterVersionSet(ClusterVersionSetRequest.newBuilder().setVer(request.getVal()))
                    .build());
        }
        return attributes(request)
                .map(attributes ->
                        translated.setClusterMemberAttrSet(attributes).build());
    }

    private static Optional<ClusterMemberAttrSetRequest> attributes(Request request) {
        Matcher path = ATTRIBUTES.matcher(request.getPath());
        if (!path.matches()) {
            return Optional.empty();
        }
        try {
            JsonObject json = JsonParser.parseString(request.getVal()).getAsJsonObject();
            Attributes.Builder attributes = Attributes.newBuilder()
                    .setName(json.has("name") ? json.get("name").getAsString() : "")
                    .addAllClientUrls(MemberJson.texts(json.get("clientURLs")));
            return Optional.of(ClusterMemberAttrSetRequest.newBuilder()
                    .setMemberID(Long.parseUnsignedLong(path.group(1), 16))
                    .setMemberAttributes(attributes)
                    .build());
        } catch (JsonParseException | IllegalStateException | UnsupportedOperationException malformed) {
            return Optional.empty();
        }
    }
}
