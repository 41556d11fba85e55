package dev.pharos.server.api.console.page;

import dev.pharos.kvstore.index.IndexCursor;
import dev.pharos.kvstore.model.EncodedKeyValue;
import dev.pharos.runtime.text.JsonBuilder;
import dev.pharos.server.api.console.page.PageRenderer.PageException;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Finds the keys whose name or value contains a string, ignoring the case of ASCII letters. */
final class KeySearch {
    private static final int MAX_RESULTS = 100;
    private static final int MAX_TEXT_BYTES = 256;
    private static final int EXCERPT_LEAD_BYTES = 30;

    private final PageRequest request;
    private final KeyReader keys;
    private final byte[] text;
    private final List<JsonBuilder> results = new ArrayList<>();
    private byte[] buffer = new byte[256];
    private Optional<Bytes> next = Optional.empty();

    private KeySearch(PageRequest request) {
        this.request = request;
        this.keys = request.keys();
        this.text = request.key("text").toByteArray();
        if (text.length == 0 || text.length > MAX_TEXT_BYTES) {
            throw new PageException(400, "the search string must be 1 to " + MAX_TEXT_BYTES + " bytes long");
        }
        for (int i = 0; i < text.length; i++) {
            text[i] = toLowerCase(text[i]);
        }
    }

    static JsonBuilder render(PageRequest request) {
        KeySearch search = new KeySearch(request);
        KeyRange range = KeysPage.requestedRange(request);
        if (request.text("values").equals("true")) {
            search.keys.scan(range, search::visitPair);
        } else {
            search.next = search.keys.walk(range, search::visitKey);
        }
        return new JsonBuilder().with("entries", search.results).with("next", search.next.map(request::show));
    }

    private boolean hasRoom() {
        return results.size() < MAX_RESULTS && !request.isFull();
    }

    private boolean visitKey(IndexCursor entry) {
        entry.copyKeyTo(bufferFor(entry.keyLength()), 0);
        if (indexInBuffer(entry.keyLength()) < 0 || !keys.exists(entry)) {
            return true;
        }
        return hasRoom() && results.add(new JsonBuilder().with("key", request.show(entry.key())));
    }

    private boolean visitPair(EncodedKeyValue pair) {
        if (!hasRoom() || keys.isOutOfTime()) {
            next = Optional.of(pair.key());
            return false;
        }
        int inValue = indexIn(pair.value());
        if (inValue >= 0 || indexIn(pair.key()) >= 0) {
            results.add(new JsonBuilder()
                    .with("key", request.show(pair.key()))
                    .with("excerpt", request.excerpt(pair.value().slice(Math.max(0, inValue - EXCERPT_LEAD_BYTES)))));
        }
        return true;
    }

    private int indexIn(Bytes bytes) {
        bytes.copyTo(bufferFor(bytes.length()), 0);
        return indexInBuffer(bytes.length());
    }

    private byte[] bufferFor(int length) {
        if (buffer.length < length) {
            buffer = new byte[length];
        }
        return buffer;
    }

    private int indexInBuffer(int length) {
        for (int start = 0; start + text.length <= length; start++) {
            int matched = 0;
            while (matched < text.length && toLowerCase(buffer[start + matched]) == text[matched]) {
                matched++;
            }
            if (matched == text.length) {
                return start;
            }
        }
        return -1;
    }

    private static byte toLowerCase(byte letter) {
        return letter >= 'A' && letter <= 'Z' ? (byte) (letter + 'a' - 'A') : letter;
    }
}
