package dev.pharos.cli.etcd.v2.client;

import com.google.gson.JsonObject;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.gson.stream.MalformedJsonException;
import dev.pharos.cli.etcd.v2.client.V2Connection.Response;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * Reads the nodes of a directory while they arrive, so that a tree of any size needs little memory. A directory comes
 * before its children, and without them. Nodes have no indexes: in a response, those follow the children. The listing
 * is valid until the next request of its client.
 */
public final class V2NodeReader {
    private static final int OK = 200;

    private final V2Client client;
    private final V2Request request;
    private final long storeIndex;
    private final JsonReader in;
    private boolean isStarted;
    private int openDirectories;

    /**
     * Sends a request to get a key or a directory.
     *
     * @throws V2CallException if it fails
     */
    public V2NodeReader(V2Client client, V2Request request) throws InterruptedException {
        Response response = client.open(request);
        if (response.status() != OK) {
            throw client.read(request, response).failure();
        }
        this.client = client;
        this.request = request;
        this.storeIndex = V2Client.storeIndex(response);
        this.in = new JsonReader(new InputStreamReader(response.body(), StandardCharsets.UTF_8));
        in.setNestingLimit(Integer.MAX_VALUE);
    }

    /** The index of the whole tree at the time of the listing. */
    public long storeIndex() {
        return storeIndex;
    }

    /**
     * The next node; the first is the requested one. Empty after the last, and then not to be called again.
     *
     * @throws V2CallException if the response is incomplete or malformed
     */
    public Optional<V2ResponseNode> next() throws InterruptedException {
        try {
            return isStarted ? nextChild() : Optional.of(first());
        } catch (MalformedJsonException | IllegalStateException | NumberFormatException malformed) {
            throw V2Response.invalid("");
        } catch (IOException broken) {
            throw client.interruptedOrBroken(broken, request);
        }
    }

    private V2ResponseNode first() throws IOException {
        isStarted = true;
        in.beginObject();
        while (!in.nextName().equals("node")) {
            in.skipValue();
        }
        return readNode();
    }

    private Optional<V2ResponseNode> nextChild() throws IOException {
        while (openDirectories > 0) {
            if (in.hasNext()) {
                return Optional.of(readNode());
            }
            in.endArray();
            endObject();
            openDirectories--;
        }
        endObject();
        // Reads the end of the body, which frees the connection for the next request.
        if (in.peek() != JsonToken.END_DOCUMENT) {
            throw V2Response.invalid("");
        }
        return Optional.empty();
    }

    /** Reads a node up to its children, or up to its end if it has none. */
    private V2ResponseNode readNode() throws IOException {
        JsonObject fields = new JsonObject();
        in.beginObject();
        while (in.hasNext()) {
            String name = in.nextName();
            if (name.equals("nodes") && in.peek() == JsonToken.BEGIN_ARRAY) {
                in.beginArray();
                openDirectories++;
                return V2ResponseNode.of(new V2JsonObject(fields));
            }
            switch (name) {
                case "key", "value", "expiration" -> fields.addProperty(name, in.nextString());
                case "dir" -> fields.addProperty(name, in.nextBoolean());
                case "ttl" -> fields.addProperty(name, in.nextLong());
                default -> in.skipValue();
            }
        }
        in.endObject();
        return V2ResponseNode.of(new V2JsonObject(fields));
    }

    private void endObject() throws IOException {
        while (in.hasNext()) {
            // Skips a name or a value.
            in.skipValue();
        }
        in.endObject();
    }
}
