package dev.pharos.agent.compat.eureka;

import com.google.gson.JsonPrimitive;
import dev.pharos.agent.compat.AnswerWriter;
import dev.pharos.agent.compat.eureka.Applications.Entry;
import dev.pharos.runtime.http.HttpService.Reply;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Renders Eureka's answers from the texts of their instances. Thread-safe. */
enum EurekaFormat {
    JSON,
    XML;

    Reply instance(Entry entry) {
        AnswerWriter text = new AnswerWriter();
        text.write(this == JSON ? "{\"instance\":" + entry.json() + "}" : entry.xml());
        return reply(text);
    }

    Reply application(List<Entry> entries) {
        AnswerWriter text = new AnswerWriter();
        text.write(this == JSON ? "{\"application\":" : "");
        write(entries, text);
        text.write(this == JSON ? "}" : "");
        return reply(text);
    }

    /** @param counted all instances that the client should have afterwards */
    Reply applications(Stream<Entry> listed, Stream<Entry> counted, long version) {
        String hash = counted
                .collect(Collectors.groupingBy(entry -> entry.status.name(), TreeMap::new, Collectors.counting()))
                .entrySet()
                .stream()
                .map(count -> count.getKey() + "_" + count.getValue() + "_")
                .collect(Collectors.joining());
        return AnswerWriter.renderTruncating(
                listed.toList(),
                entry -> entry.source.service(),
                entry -> (this == JSON ? entry.json() : entry.xml()).length(),
                entries -> applications(entries.stream(), hash, version));
    }

    private Reply applications(Stream<Entry> listed, String hash, long version) {
        AnswerWriter text = new AnswerWriter();
        text.write((this == JSON
                        ? "{\"applications\":{\"versions__delta\":\"%d\",\"apps__hashcode\":\"%s\",\"application\":["
                        : "<applications><versions__delta>%d</versions__delta><apps__hashcode>%s</apps__hashcode>")
                .formatted(version, hash));
        String separator = "";
        for (List<Entry> entries : listed.collect(
                        Collectors.groupingBy(entry -> entry.app, TreeMap::new, Collectors.toList()))
                .values()) {
            text.write(separator);
            write(entries, text);
            separator = this == JSON ? "," : "";
        }
        text.write(this == JSON ? "]}}" : "</applications>");
        return reply(text);
    }

    private void write(List<Entry> entries, AnswerWriter text) {
        JsonPrimitive name = new JsonPrimitive(entries.get(0).app);
        if (this == JSON) {
            text.writeAll(
                    "{\"name\":" + name + ",\"instance\":[", entries.stream().map(Entry::json), ",", "]}");
        } else {
            text.writeAll(
                    "<application>" + EurekaXml.write("name", name),
                    entries.stream().map(Entry::xml),
                    "",
                    "</application>");
        }
    }

    private Reply reply(AnswerWriter text) {
        return text.toReply(this == JSON ? "application/json" : "application/xml");
    }
}
