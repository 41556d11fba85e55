package dev.pharos.agent.compat.eureka;

import static dev.pharos.runtime.text.JsonBuilder.object;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import dev.pharos.agent.compat.HttpStatusException;
import dev.pharos.agent.compat.JsonFields;
import java.io.StringReader;
import java.util.MissingResourceException;
import java.util.regex.Pattern;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamConstants;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;

/** Translates between Eureka's XML and its JSON, in which {@code @name} is an attribute and {@code $} the text. */
final class EurekaXml {
    private static final Pattern ELEMENT_NAME = Pattern.compile("[A-Za-z_][\\w.-]*");

    private EurekaXml() {}

    /** Reads a document, which must have no DTD, so it has no entities of its own. */
    static JsonFields parse(String xml) {
        JsonFields.requireSize(xml.length());
        XMLInputFactory factory = XMLInputFactory.newDefaultFactory();
        factory.setProperty(XMLInputFactory.SUPPORT_DTD, false);
        factory.setProperty(XMLInputFactory.IS_SUPPORTING_EXTERNAL_ENTITIES, false);
        factory.setProperty(XMLInputFactory.IS_NAMESPACE_AWARE, false);
        try {
            XMLStreamReader reader = factory.createXMLStreamReader(new StringReader(xml.strip()));
            // It fails at a DTD.
            reader.nextTag();
            return new JsonFields(object(reader.getLocalName(), read(reader, 1)).build());
        } catch (XMLStreamException | MissingResourceException malformed) {
            // The JDK's parser lacks some of its own messages about DTDs.
            throw new HttpStatusException(
                    400, "the body is not valid XML, or contains a DTD: " + malformed.getMessage());
        }
    }

    private static JsonElement read(XMLStreamReader reader, int depth) throws XMLStreamException {
        HttpStatusException.require(depth < JsonFields.MAX_DEPTH, "the XML is nested too deeply");
        JsonObject object = new JsonObject();
        for (int i = 0; i < reader.getAttributeCount(); i++) {
            object.addProperty("@" + reader.getAttributeLocalName(i), reader.getAttributeValue(i));
        }
        StringBuilder text = new StringBuilder();
        while (reader.next() != XMLStreamConstants.END_ELEMENT) {
            if (reader.isStartElement()) {
                object.add(reader.getLocalName(), read(reader, depth + 1));
            } else if (reader.isCharacters()) {
                text.append(reader.getText());
            }
        }
        if (object.isEmpty()) {
            return new JsonPrimitive(text.toString().isBlank() ? "" : text.toString());
        }
        if (!text.toString().isBlank()) {
            object.addProperty("$", text.toString().strip());
        }
        return object;
    }

    /** Leaves out what XML can't express, such as a metadata key with a space, which would break the whole list. */
    static String write(String name, JsonElement value) {
        if (!ELEMENT_NAME.matcher(name).matches()) {
            return "";
        }
        StringBuilder start = new StringBuilder("<" + name);
        StringBuilder content = new StringBuilder();
        if (value instanceof JsonObject object) {
            object.asMap().forEach((field, inner) -> {
                if (field.startsWith("@")) {
                    start.append(' ')
                            .append(field.substring(1))
                            .append("=\"")
                            .append(escape(inner.getAsString()))
                            .append('"');
                } else {
                    content.append(
                            field.equals("$")
                                    ? escape(inner.getAsString())
                                    : write(field.equals("overriddenStatus") ? "overriddenstatus" : field, inner));
                }
            });
        } else {
            content.append(escape(value.getAsString()));
        }
        return start + ">" + content + "</" + name + ">";
    }

    private static String escape(String text) {
        StringBuilder escaped = new StringBuilder();
        text.codePoints().forEach(point -> {
            boolean isAllowed = point == '\n'
                    || point == '\t'
                    || (point >= ' ' && point < 0xD800)
                    || (point >= 0xE000 && point < 0xFFFE)
                    || point > 0xFFFF;
            switch (point) {
                case '<' -> escaped.append("&lt;");
                case '>' -> escaped.append("&gt;");
                case '&' -> escaped.append("&amp;");
                case '"' -> escaped.append("&quot;");
                default -> escaped.appendCodePoint(isAllowed ? point : 0xFFFD);
            }
        });
        return escaped.toString();
    }
}
