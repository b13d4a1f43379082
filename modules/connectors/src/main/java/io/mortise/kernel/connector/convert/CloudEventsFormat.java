// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.convert;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.mortise.kernel.connector.transform.ExactJson;
import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.record.Header;
import io.mortise.spi.record.HeaderNames;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;

/**
 * The CloudEvents 1.0 format. Connectors see an event in its JSON format. A topic holds either that
 * JSON (structured mode) or the event's data with its attributes in headers (binary mode), named
 * {@code ce_id} as in the Kafka binding or {@code id} as in the MQTT binding.
 */
final class CloudEventsFormat implements ContentFormat {
    private static final String STRUCTURED = "application/cloudevents+json";
    private static final String VERSION = "specversion";
    private static final String TYPE_OF_DATA = "datacontenttype";
    private static final String DATA = "data";
    private static final String DATA_BASE64 = "data_base64";
    private static final String KAFKA = "ce_";
    private static final Pattern ATTRIBUTE = Pattern.compile("[a-z0-9]+");

    @Override
    public List<Setting> settings() {
        return List.of(
                Setting.text("mode", "how a source writes events")
                        .oneOf("structured", "binary")
                        .orElse("structured"),
                Setting.text("source", "of the events that a source makes of other JSON"),
                Setting.text("type", "of the events that a source makes of other JSON"));
    }

    @Override
    public Codec codec(Settings settings, RandomGenerator random) {
        boolean binary = settings.text("mode").equals("binary");
        if (settings.has("source") != settings.has("type")) {
            throw new IllegalArgumentException("source and type must be set together");
        }
        return new Codec() {
            @Override
            public Content toJson(Content content) {
                return event(content);
            }

            @Override
            public Content fromJson(Content json) {
                byte[] bytes = json.bytes();
                if (bytes == null) {
                    return json;
                }
                ObjectNode event = asEvent(ExactJson.read(bytes), settings, random);
                return binary ? inHeaders(event, json.headers()) : whole(event, json.headers());
            }
        };
    }

    private static @Nullable String header(List<Header> headers, String name) {
        for (Header header : headers) {
            if (header.name().equals(name)) {
                return new String(header.value(), UTF_8);
            }
        }
        return null;
    }

    private static Content event(Content content) {
        List<Header> headers = content.headers();
        String contentType = header(headers, HeaderNames.CONTENT_TYPE);
        byte[] bytes = content.bytes();
        String prefix = header(headers, KAFKA + VERSION) != null ? KAFKA : "";
        if (header(headers, prefix + VERSION) == null) {
            if (bytes == null) {
                return content;
            }
            if (contentType != null && contentType.startsWith("application/cloudevents-batch")) {
                throw new IllegalArgumentException(
                        "a batch of events cannot be converted to a single record");
            }
            return new Content(ExactJson.write(checked(ExactJson.read(bytes))), headers);
        }
        ObjectNode event = JsonNodeFactory.instance.objectNode();
        List<Header> others = new ArrayList<>();
        for (Header header : headers) {
            String name = header.name();
            String attribute = name.startsWith(prefix) ? name.substring(prefix.length()) : "";
            if (ATTRIBUTE.matcher(attribute).matches()) {
                event.put(attribute, new String(header.value(), UTF_8));
            } else {
                others.add(header);
            }
        }
        if (contentType != null) {
            event.put(TYPE_OF_DATA, contentType);
        }
        if (bytes != null) {
            addData(event, contentType, bytes);
        }
        return new Content(ExactJson.write(checked(event)), others);
    }

    private static boolean isJson(@Nullable String contentType) {
        if (contentType == null) {
            return true;
        }
        String media = contentType.split(";", 2)[0].strip().toLowerCase(Locale.ROOT);
        return media.endsWith("/json") || media.endsWith("+json");
    }

    private static void addData(ObjectNode event, @Nullable String contentType, byte[] bytes) {
        if (isJson(contentType)) {
            event.set(DATA, ExactJson.read(bytes));
        } else if (contentType != null && contentType.startsWith("text/")) {
            event.put(DATA, new String(bytes, UTF_8));
        } else {
            event.put(DATA_BASE64, Base64.getEncoder().encodeToString(bytes));
        }
    }

    private static ObjectNode checked(JsonNode event) {
        if (!(event instanceof ObjectNode object)) {
            throw new IllegalArgumentException(
                    "the data is not a CloudEvent: it is not a JSON object");
        }
        for (String attribute : List.of(VERSION, "id", "source", "type")) {
            if (!object.path(attribute).isTextual() || object.path(attribute).asText().isEmpty()) {
                throw new IllegalArgumentException(
                        "the data is not a CloudEvent: it lacks the string attribute " + attribute);
            }
        }
        return object;
    }

    private static ObjectNode asEvent(JsonNode json, Settings settings, RandomGenerator random) {
        if (!settings.has("type") || json.path(VERSION).isTextual()) {
            return checked(json);
        }
        ObjectNode event = JsonNodeFactory.instance.objectNode();
        event.put(VERSION, "1.0");
        event.put("id", new UUID(random.nextLong(), random.nextLong()).toString());
        event.put("source", settings.text("source"));
        event.put("type", settings.text("type"));
        event.put(TYPE_OF_DATA, "application/json");
        event.set(DATA, json);
        return event;
    }

    private static Content whole(ObjectNode event, List<Header> headers) {
        return new Content(ExactJson.write(event), typed(headers, STRUCTURED + "; charset=UTF-8"));
    }

    private static List<Header> typed(List<Header> headers, String contentType) {
        List<Header> all = new ArrayList<>(headers);
        all.removeIf(header -> header.name().equals(HeaderNames.CONTENT_TYPE));
        all.add(new Header(HeaderNames.CONTENT_TYPE, contentType.getBytes(UTF_8)));
        return all;
    }

    private static Content inHeaders(ObjectNode event, List<Header> headers) {
        String contentType = event.path(TYPE_OF_DATA).asText("application/json");
        List<Header> all = typed(headers, contentType);
        for (Map.Entry<String, JsonNode> attribute : event.properties()) {
            String name = attribute.getKey();
            if (!List.of(DATA, DATA_BASE64, TYPE_OF_DATA).contains(name)) {
                all.add(new Header(KAFKA + name, attribute.getValue().asText().getBytes(UTF_8)));
            }
        }
        return new Content(data(event, contentType), all);
    }

    private static byte[] data(ObjectNode event, String contentType) {
        JsonNode data = event.get(DATA);
        if (event.path(DATA_BASE64).isTextual()) {
            return Base64.getDecoder().decode(event.path(DATA_BASE64).asText());
        }
        if (data == null) {
            return new byte[0];
        }
        return data.isTextual() && !isJson(contentType)
                ? data.textValue().getBytes(UTF_8)
                : ExactJson.write(data);
    }
}
