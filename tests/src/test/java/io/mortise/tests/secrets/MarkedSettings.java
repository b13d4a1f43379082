// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.secrets;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Derives settings with marked secrets from the schema of a plugin or of a connector type. */
final class MarkedSettings {
    /**
     * The settings, by plugin id, without which a plugin refuses to start although its schema marks
     * them as optional. URLs and secrets are generated, and so are not listed.
     */
    private static final Map<String, Map<String, String>> FURTHER =
            Map.of(
                    "auth-jdbc",
                    Map.of(
                            "user", "shop",
                            "query",
                                    "SELECT username, password_hash FROM users WHERE username ="
                                            + " ${username}",
                            "saltPosition", "disable",
                            "groupsColumn", "none",
                            "tenant", "default"),
                    "auth-ldap",
                    Map.of("bindDn", "cn=shop", "userBase", "ou=people"),
                    "storage-s3",
                    Map.of("bucket", "shop", "accessKeyId", "shop"),
                    "tracing-otlp",
                    Map.of("rootSampleRatio", "1"));

    /** Settings that a connector gets if it has them, so that it is valid and uses the server. */
    private static final List<String> USUAL =
            List.of(
                    "endpoint",
                    "database.port",
                    "mongodb.connection.string",
                    "pk.fields",
                    "source.topics");

    private final String owner;
    private final Marks marks;
    private final RefusingServer server;
    private final UrlForm form;
    private final Map<String, String> values = new TreeMap<>();

    MarkedSettings(String owner, Marks marks, RefusingServer server, UrlForm form) {
        this.owner = owner;
        this.marks = marks;
        this.server = server;
        this.form = form;
    }

    /** Returns the settings for the section {@code config} of a plugin's descriptor. */
    Map<String, String> ofPlugin(JsonNode config) {
        config.forEachEntry(
                (name, setting) -> {
                    String doc = setting.path("doc").asText();
                    if (UrlForm.isUrl(name, doc)) {
                        values.put(name, url(name, doc));
                    } else if (setting.path("secret").asBoolean()) {
                        values.put(name, secret(name));
                    }
                });
        values.putAll(FURTHER.getOrDefault(owner, Map.of()));
        if (owner.equals("auth-jwt")) {
            values.remove(form == UrlForm.NONE ? "keys" : "secret");
        }
        return values;
    }

    /** Adds the settings of a schema registry, which a schema has only as a wildcard. */
    static void addRegistry(ObjectNode schema) {
        ObjectNode properties = schema.withObjectProperty("properties");
        properties.putObject("value.format").putArray("enum").add("avro");
        properties.putObject("value.format.registry.url");
        properties.putObject("value.format.registry.user");
        properties.putObject("value.format.registry.password").put("writeOnly", true);
        schema.withArrayProperty("required").add("value.format").add("value.format.registry.url");
    }

    /** Returns the names of a connector type's secret settings, other than URLs. */
    static List<String> secretsOf(JsonNode schema) {
        return names(schema, it -> it.path("writeOnly").asBoolean()).stream()
                .filter(it -> !isUrl(schema, it))
                .toList();
    }

    static List<String> urlsOf(JsonNode schema) {
        return names(schema, _ -> true).stream().filter(it -> isUrl(schema, it)).toList();
    }

    private static boolean isUrl(JsonNode schema, String name) {
        return UrlForm.isUrl(name, "") && !schema.path("properties").path(name).has("enum");
    }

    private static List<String> names(JsonNode schema, Predicate<JsonNode> selected) {
        return schema.path("properties")
                .propertyStream()
                .filter(it -> selected.test(it.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns the settings of a connector in which one setting has a marked secret. */
    Map<String, String> ofConnector(JsonNode schema, String marked) {
        if (marked.matches("catalog\\.(token|oauth.*)")) {
            values.put("catalog.uri", UrlForm.NONE.url("http", server, () -> ""));
        }
        put(schema, marked, form);
        schema.path("required").forEach(it -> put(schema, it.asText(), UrlForm.NONE));
        List<String> companions =
                switch (marked) {
                    case "catalog.oauth.uri" -> List.of("catalog.oauth.credential");
                    case "sasl.jaas.config" -> List.of("sasl.mechanism");
                    case "schema.registry.token" -> List.of("schema.registry.url");
                    case "schema.registry.password" ->
                            List.of("schema.registry.url", "schema.registry.user");
                    default ->
                            List.of(
                                    marked.replaceFirst("password$", "user"),
                                    marked.replaceFirst("password$", "username"));
                };
        for (List<String> names : List.of(companions, USUAL)) {
            names.forEach(it -> put(schema, it, UrlForm.NONE));
        }
        for (JsonNode rule : schema.path("allOf")) {
            String name = rule.at("/then/required/0").asText();
            if (!name.isEmpty() && holds(schema, schema.path("properties").path(name))) {
                put(schema, name, UrlForm.NONE);
            }
        }
        return values;
    }

    private boolean holds(JsonNode schema, JsonNode setting) {
        var condition = setting.path("x-depends-on").properties().iterator().next();
        String fallback =
                schema.path("properties").path(condition.getKey()).path("default").asText();
        String value = values.getOrDefault(condition.getKey(), fallback);
        return condition.getValue().valueStream().anyMatch(it -> it.asText().equals(value));
    }

    private void put(JsonNode schema, String name, UrlForm urlForm) {
        JsonNode setting = schema.path("properties").path(name);
        if (setting.isMissingNode() || values.containsKey(name)) {
            return;
        }
        setting.path("x-depends-on")
                .forEachEntry(
                        (other, choices) -> values.putIfAbsent(other, choices.get(0).asText()));
        String description = setting.path("description").asText();
        if (isUrl(schema, name)) {
            String scheme = name.startsWith("mongodb") ? "mongodb" : UrlForm.schemeIn(description);
            values.put(name, urlForm.url(scheme, server, () -> mark(name)));
        } else if (setting.path("writeOnly").asBoolean()) {
            values.put(name, secret(name));
        } else {
            values.put(name, setting.has("enum") ? setting.at("/enum/0").asText() : example(name));
        }
    }

    private String example(String name) {
        return switch (name) {
            case "bootstrap.servers" -> server.address();
            case "database.server.id" -> "7";
            case "database.hostname" -> "127.0.0.1";
            case "port", "database.port" -> Integer.toString(server.port());
            case "table" -> owner.contains("iceberg") ? "shop.orders" : "orders";
            default -> "shop";
        };
    }

    private String url(String name, String description) {
        return form.url(UrlForm.schemeIn(description), server, () -> mark(name));
    }

    /** Returns a marked secret in the syntax of its setting. */
    private String secret(String name) {
        String syntax =
                switch (name) {
                    case "authorization" -> "Bearer %s";
                    case "headers" -> "x-team=%s";
                    case "signing.secret" -> "whsec_%s";
                    case "catalog.oauth.credential" -> "shop:%s";
                    case "sasl.jaas.config" ->
                            "org.apache.kafka.common.security.plain.PlainLoginModule required"
                                    + " username=\"shop\" password=\"%s\";";
                    default -> "%s";
                };
        return syntax.replace("%s", mark(name));
    }

    private String mark(String name) {
        return marks.create("%s %s (%s)".formatted(owner, name, form));
    }
}
