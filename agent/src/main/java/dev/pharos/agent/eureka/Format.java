package dev.pharos.agent.eureka;

import com.google.gson.JsonPrimitive;
import dev.pharos.agent.eureka.Applications.Entry;
import dev.pharos.client.internal.program.HttpService.Reply;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Renders Eureka's answers from the texts of their instances. Thread-safe. */
enum Format {
    JSON,
    XML;

    Reply instance(Entry entry) {
        return reply(this == JSON ? "{\"instance\":" + entry.json() + "}" : entry.xml());
    }

    Reply application(List<Entry> entries) {
        return reply(this == JSON ? "{\"application\":" + group(entries) + "}" : group(entries));
    }

    /** @param counted all instances that the client should have afterwards */
    Reply applications(Stream<Entry> listed, Stream<Entry> counted, long version) {
        String hash = counted
                .collect(Collectors.groupingBy(entry -> entry.status.name(), TreeMap::new, Collectors.counting()))
                .entrySet()
                .stream()
                .map(count -> count.getKey() + "_" + count.getValue() + "_")
                .collect(Collectors.joining());
        Stream<String> groups =
                listed
                        .collect(Collectors.groupingBy(entry -> entry.app, TreeMap::new, Collectors.toList()))
                        .values()
                        .stream()
                        .map(this::group);
        return reply(
                this == JSON
                        ? groups.collect(Collectors.joining(
                                ",",
                                "{\"applications\":{\"versions__delta\":\"" + version + "\",\"apps__hashcode\":\""
                                        + hash + "\",\"application\":[",
                                "]}}"))
                        : groups.collect(Collectors.joining(
                                "",
                                "<applications><versions__delta>" + version + "</versions__delta><apps__hashcode>"
                                        + hash + "</apps__hashcode>",
                                "</applications>")));
    }

    private String group(List<Entry> entries) {
        JsonPrimitive name = new JsonPrimitive(entries.get(0).app);
        return this == JSON
                ? entries.stream()
                        .map(Entry::json)
                        .collect(Collectors.joining(",", "{\"name\":" + name + ",\"instance\":[", "]}"))
                : entries.stream()
                        .map(Entry::xml)
                        .collect(Collectors.joining(
                                "", "<application>" + EurekaXml.write("name", name), "</application>"));
    }

    private Reply reply(String text) {
        return Reply.of(
                200, this == JSON ? "application/json" : "application/xml", text.getBytes(StandardCharsets.UTF_8));
    }
}
