// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect.camel;

import static java.util.stream.Collectors.toMap;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * A Kamelet with the changes and restrictions that {@code kamelets.yaml} has for it. Immutable.
 *
 * <p>Camel inserts a Kamelet's settings into endpoint URIs and bean properties, and only then
 * parses these. A value could therefore add options, name a class or a file, or contain a
 * placeholder or an expression. So only the listed settings are offered, each value must match its
 * setting's pattern, and no value may contain Camel's syntax.
 *
 * <p>Logins, passwords and other free text are exempt, because Camel never parses them. The Kamelet
 * gets only a reference to a bean, which holds the text as a {@link StringBuilder}. Camel resolves
 * placeholders and references only in a {@code String}, and converts the bean to one just before it
 * calls the property's setter.
 */
final class Kamelet {
    private static final int MAX_VALUE_CHARS = 8_192;
    private static final Pattern CAMEL_SYNTAX = Pattern.compile("[{}#%&]|RAW\\(");

    private static final Pattern CONTROL = Pattern.compile("\\p{Cntrl}");
    private static final String TEXT = "text";

    private final String type;
    private final JsonNode review;
    private final ObjectNode document;

    /** Applies the changes to {@code document}, which the caller must not use afterwards. */
    Kamelet(String type, JsonNode review, ObjectNode document) {
        this.type = type;
        this.review = review;
        this.document = document;
        document.withObject("/spec/definition").remove("required"); // the patterns decide that
        apply(review.path("set"), document);
        JsonNode from = document.at("/spec/template/from");
        JsonNode endpoint = isSource() ? from : from.path("steps").findValues("to").getLast();
        for (Map.Entry<String, JsonNode> option : review.path("endpoint").properties()) {
            endpoint.withObject("/parameters").set(option.getKey(), option.getValue());
        }
    }

    private static void apply(JsonNode changes, ObjectNode document) {
        for (Map.Entry<String, JsonNode> change : changes.properties()) {
            JsonPointer path = JsonPointer.compile("/spec" + change.getKey());
            JsonNode value = change.getValue().deepCopy();
            if (document.at(path.head()) instanceof ArrayNode array) {
                int index = path.last().getMatchingIndex();
                if (index == array.size()) {
                    array.add(value);
                } else {
                    array.set(index, value);
                }
            } else {
                document.withObject(path.head()).set(path.last().getMatchingProperty(), value);
            }
        }
    }

    String type() {
        return type;
    }

    boolean isSource() {
        return type.endsWith("-source");
    }

    /** Returns a member of this Kamelet's part of {@code kamelets.yaml}, which may be missing. */
    JsonNode review(String member) {
        return review.path(member);
    }

    String description() {
        return "Kamelet %s of Apache Camel: %s%s"
                .formatted(
                        document.at("/metadata/annotations/camel.apache.org~1catalog.version")
                                .asText(),
                        document.at("/spec/definition/title").asText(),
                        review("tested").asBoolean() ? "" : "; starts only, without a guarantee");
    }

    /** Returns the offered settings, as the Kamelet's schema describes them. */
    List<Setting> settings() {
        return review("settings").propertyStream().map(it -> setting(it.getKey())).toList();
    }

    private Setting setting(String name) {
        JsonNode schema = document.requiredAt("/spec/definition/properties/" + name);
        String doc = schema.path("description").asText().strip();
        Setting setting =
                switch (schema.path("type").asText()) {
                    case "boolean" -> Setting.flag(name, doc);
                    case "integer" -> Setting.integer(name, doc);
                    default -> Setting.text(name, doc);
                };
        if (schema.path("format").asText().equals("password")) {
            setting = setting.hidden();
        }
        if (schema.has("default")) {
            return setting.orElse(schema.get("default").asText());
        }
        return "".matches(pattern(name)) ? setting : setting.need();
    }

    private boolean isText(String name) {
        return review("settings").path(name).has(TEXT);
    }

    private String pattern(String name) {
        JsonNode offered = review("settings").path(name);
        return (isText(name) ? offered.path(TEXT) : offered).asText();
    }

    List<SettingFault> faults(Settings settings) {
        List<SettingFault> faults = new ArrayList<>();
        for (Map.Entry<String, JsonNode> offered : review("settings").properties()) {
            String name = offered.getKey();
            String pattern = pattern(name);
            String value = settings.text(name);
            if (value.length() > MAX_VALUE_CHARS) {
                faults.add(new SettingFault(name, "exceeds " + MAX_VALUE_CHARS + " characters"));
            } else if (CONTROL.matcher(value).find()) {
                faults.add(new SettingFault(name, "must not contain a control character"));
            } else if (!isText(name) && CAMEL_SYNTAX.matcher(value).find()) {
                faults.add(new SettingFault(name, "must not contain { } # % & or RAW("));
            } else if (!value.matches(pattern)) {
                faults.add(new SettingFault(name, "must match " + pattern));
            }
        }
        return faults;
    }

    /**
     * Returns the Kamelet as JSON, with the settings as its defaults. They are checked again here,
     * because the content of a secret may have changed since the connector was created.
     */
    String with(Settings settings) {
        for (SettingFault fault : faults(settings)) {
            throw new IllegalArgumentException(fault.setting() + " " + fault.message());
        }
        ObjectNode copy = document.deepCopy();
        copy.withObject("/metadata").put("name", type);
        for (Map.Entry<String, JsonNode> conditional : review("setIf").properties()) {
            if (settings.flag(conditional.getKey())) {
                apply(conditional.getValue(), copy);
            }
        }
        for (Map.Entry<String, JsonNode> offered : review("settings").properties()) {
            String name = offered.getKey();
            if (settings.has(name)) {
                copy.withObject("/spec/definition/properties/" + name)
                        .put(
                                "default",
                                isText(name) ? "#bean:" + beanName(name) : settings.text(name));
            }
        }
        return copy.toString();
    }

    /** Returns the beans to which the result of {@link #with} refers, by name. */
    @SuppressWarnings("UnnecessaryStringBuilder") // Camel would interpret a String
    Map<String, Object> textBeans(Settings settings) {
        return review("settings")
                .propertyStream()
                .map(Map.Entry::getKey)
                .filter(this::isText)
                .collect(toMap(Kamelet::beanName, it -> new StringBuilder(settings.text(it))));
    }

    private static String beanName(String setting) {
        return "setting-" + setting;
    }
}
