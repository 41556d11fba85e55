package dev.pharos.agent.front;

import dev.pharos.client.internal.program.HttpService.Reply;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;

/** Collects the text of an answer, and refuses the request before that fills the heap. */
public final class AnswerWriter extends Writer {
    private static final long MAX_LENGTH =
            Math.min(256 << 20, Runtime.getRuntime().maxMemory() / 32);

    private final StringBuilder text = new StringBuilder();

    @Override
    public void write(char[] characters, int offset, int length) {
        requireRoom(length);
        text.append(characters, offset, length);
    }

    @Override
    public void write(String more, int offset, int length) {
        requireRoom(length);
        text.append(more, offset, offset + length);
    }

    @Override
    public void write(String more) {
        write(more, 0, more.length());
    }

    public void writeAll(String start, Stream<String> items, String separator, String end) {
        write(start);
        int first = text.length();
        items.forEachOrdered(item -> {
            write(text.length() > first ? separator : "");
            write(item);
        });
        write(end);
    }

    private void requireRoom(int length) {
        if (text.length() + length > MAX_LENGTH) {
            throw new RefusedException(
                    507,
                    "the answer would have more than " + MAX_LENGTH
                            + " bytes; ask for less, or give the agent a larger heap");
        }
    }

    public Reply toReply(String contentType) {
        return Reply.of(200, contentType, text.toString().getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void flush() {}

    @Override
    public void close() {}
}
