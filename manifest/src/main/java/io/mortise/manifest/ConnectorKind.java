// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.manifest;

import static io.mortise.secrets.SecretMask.HIDDEN;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.mortise.manifest.client.ApiException;
import io.mortise.secrets.SecretMask;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Connectors. One is always changed in place, because deleting it would lose its positions. Changes
 * name settings but never show their values, since any of them may hold a secret.
 */
final class ConnectorKind implements Kind {
    static final ConnectorKind INSTANCE = new ConnectorKind();

    /** A part of the broker's error for a variable that is not set, or that it may not read. */
    private static final String UNAVAILABLE_VARIABLE = "refers to the environment variable";

    private static final List<Field> FIELDS =
            List.of(
                    Field.required("name", "The connector's name, which is unique in the broker."),
                    Field.required(
                            "plugin",
                            "The id of an installed plugin, such as connector-jdbc. It cannot"
                                    + " change."),
                    Field.optional(
                            "topics",
                            Field.Type.TEXTS,
                            "The topics that a sink reads, or that a source may write to."),
                    Field.optional(
                            "settings",
                            Field.Type.SETTINGS,
                            "All settings. The broker resolves references such as"
                                    + " ${env:MORTISE_SECRET_DB}."),
                    Field.optional("paused", Field.Type.FLAG, "Default: false."));

    private ConnectorKind() {}

    @Override
    public String name() {
        return "connector";
    }

    @Override
    public List<Field> fields() {
        return FIELDS;
    }

    @Override
    public String uniqueKey(String tenant, Resource resource) {
        return resource.name();
    }

    /** Returns the connectors by name. A broker without their feature has none. */
    private static Map<String, JsonNode> all(TenantApi api) {
        try {
            return api.list("connectors", "name");
        } catch (ApiException refused) {
            if (!refused.reason().equals("UNSUPPORTED")) {
                throw refused;
            }
            return Map.of();
        }
    }

    /** Returns the names of the topics that the tenant's links have promoted. */
    static Set<String> promotedTopics(TenantApi api) {
        Set<String> names = new HashSet<>();
        all(api).values()
                .forEach(it -> names.addAll(it.path("promoted").findValuesAsText("topic")));
        return names;
    }

    @Override
    public void plan(Planner planner) {
        TenantApi api = planner.api();
        Map<String, JsonNode> all = all(api);
        for (Resource connector : planner.declared(this)) {
            JsonNode current = all.get(connector.name());
            if (current != null && !belongsTo(api, current)) {
                planner.refuse(
                        connector,
                        "name",
                        "tenant '%s' has a connector of this name"
                                .formatted(current.path("tenant").asText()));
            } else if (current != null && !current.path("plugin").equals(connector.get("plugin"))) {
                planner.refuse(
                        connector,
                        "plugin",
                        "cannot change from '%s'; give the new connector another name"
                                .formatted(current.path("plugin").asText()));
            } else {
                put(planner, connector, current);
            }
        }
        all.values().removeIf(it -> !belongsTo(api, it));
        for (String name : planner.surplus(this, all.keySet())) {
            Change change = planner.change(Change.Action.DELETE, this, name, List.of());
            Runnable request = () -> api.send("DELETE", TenantApi.path("connectors", name), null);
            if (isLink(api, Objects.requireNonNull(all.get(name)))) {
                planner.addDeletionOfData(Stage.DELETE_CONNECTORS, change, () -> request);
            } else {
                planner.add(Stage.DELETE_CONNECTORS, change, request);
            }
        }
    }

    /** While a plugin does not run, its settings are hidden, and only the topics show a link. */
    private static boolean isLink(TenantApi api, JsonNode connector) {
        String type = connector.path("settings").path("type").asText();
        return type.equals("link")
                || connector.has("promoted")
                || (type.equals(HIDDEN)
                        && api.list("topics", "name").values().stream()
                                .map(it -> it.path("configs").path("link.owner"))
                                .anyMatch(connector.path("name")::equals));
    }

    private static boolean belongsTo(TenantApi api, JsonNode connector) {
        return connector.path("tenant").asText().equals(api.tenant());
    }

    private void put(Planner planner, Resource connector, @Nullable JsonNode current) {
        JsonNode result;
        try {
            result = planner.api().send("POST", "/connectors/validate", connector.toJson());
            if (current != null) {
                result = keepingSecrets(planner, connector, current, result);
            }
        } catch (ApiException refused) {
            if (refused.isTemporary()) {
                throw refused;
            }
            planner.refuse(
                    connector,
                    refused.status() == 404 ? "plugin" : "",
                    String.valueOf(refused.getMessage()));
            return;
        }
        for (JsonNode error : result.path("errors")) {
            String setting = error.path("setting").asText();
            planner.refuse(
                    connector,
                    setting.isEmpty() ? "" : "settings." + setting,
                    error.path("message").asText());
        }
        if (current == null) {
            planner.add(
                    Stage.CONNECTORS,
                    planner.change(
                            Change.Action.CREATE,
                            this,
                            connector.name(),
                            List.of("plugin: " + connector.text("plugin"))),
                    () -> planner.api().send("POST", "/connectors", connector.toJson()));
        } else if (result.has("changedSettings")) {
            update(planner, connector, current, result.path("changedSettings"));
        } else {
            planner.refuse(connector, "", "comparing it needs the right to alter the connector");
        }
    }

    /**
     * Validates a connector again with its stored secrets, in place of those references of an
     * export that the broker cannot resolve. Any other reference remains an error, so a mistyped
     * one does not go unnoticed.
     *
     * @return the new result, or {@code result} if no secret is kept
     */
    private static JsonNode keepingSecrets(
            Planner planner, Resource connector, JsonNode current, JsonNode result) {
        SecretNames names = planner.shared(SecretNames.class, it -> secretNames(it.api()));
        JsonNode declared = connector.get("settings");
        List<String> kept =
                result.path("errors")
                        .valueStream()
                        .filter(it -> it.path("message").asText().contains(UNAVAILABLE_VARIABLE))
                        .map(it -> it.path("setting").asText())
                        .filter(secretSettings(current)::contains)
                        .filter(
                                it ->
                                        names.reference(secretKey(current, it))
                                                .equals(declared.path(it).asText()))
                        .toList();
        if (kept.isEmpty()) {
            return result;
        }
        ObjectNode body = connector.toJson();
        kept.forEach(it -> body.withObjectProperty("settings").put(it, HIDDEN));
        JsonNode again = planner.api().send("POST", "/connectors/validate?keepSecrets=true", body);
        for (String setting : kept) {
            planner.warn(
                    "connector '%s' keeps its stored %s, because the broker cannot resolve %s"
                            .formatted(connector.name(), setting, declared.path(setting).asText()));
        }
        return again;
    }

    private void update(
            Planner planner, Resource connector, JsonNode current, JsonNode changedSettings) {
        ObjectNode patch = JsonNodeFactory.instance.objectNode();
        List<String> details = new ArrayList<>();
        List<String> topics = texts(connector.get("topics"));
        if (!Set.copyOf(topics).equals(Set.copyOf(texts(current.path("topics"))))) {
            topics.forEach(patch.putArray("topics")::add);
            details.add("topics: " + texts(current.path("topics")) + " -> " + topics);
        }
        for (String setting : texts(changedSettings)) {
            JsonNode value = connector.get("settings").get(setting);
            patch.withObjectProperty("settings").set(setting, value); // Null removes it.
            details.add(setting + (value == null ? " removed" : " changed"));
        }
        boolean paused = connector.get("paused").asBoolean();
        boolean switches = paused != current.path("paused").asBoolean();
        if (switches) {
            details.add(paused ? "paused" : "resumed");
        }
        String path = TenantApi.path("connectors", connector.name());
        Runnable requests =
                () -> {
                    // In this order, it never runs with settings that were meant for its pause.
                    if (switches && paused) {
                        planner.api().send("POST", path + "/pause", null);
                    }
                    if (!patch.isEmpty()) {
                        planner.api().send("PATCH", path, patch);
                    }
                    if (switches && !paused) {
                        planner.api().send("POST", path + "/resume", null);
                    }
                };
        if (!details.isEmpty()) {
            planner.add(
                    Stage.CONNECTORS,
                    planner.change(Change.Action.UPDATE, this, connector.name(), details),
                    requests);
        }
    }

    private static List<String> texts(JsonNode list) {
        return list.valueStream().map(JsonNode::asText).toList();
    }

    @Override
    public List<ObjectNode> export(TenantApi api, String prefix) {
        SecretNames secrets = secretNames(api);
        return all(api).values().stream()
                .filter(row -> belongsTo(api, row) && row.path("name").asText().startsWith(prefix))
                .map(row -> exported(api, row, secrets))
                .toList();
    }

    /** The broker resolves the references, so the connectors of all tenants share the variables. */
    private static SecretNames secretNames(TenantApi api) {
        return new SecretNames(
                "MORTISE_SECRET",
                all(api).values().stream()
                        .flatMap(row -> secretSettings(row).stream().map(it -> secretKey(row, it)))
                        .toList());
    }

    private static List<String> secretSettings(JsonNode row) {
        return row.path("settings")
                .propertyStream()
                .filter(
                        it ->
                                it.getValue().asText().equals(HIDDEN)
                                        || SecretMask.hasMaskedPart(it.getValue().asText()))
                .map(Map.Entry::getKey)
                .toList();
    }

    private static String secretKey(JsonNode row, String setting) {
        return row.path("name").asText() + "/" + setting;
    }

    private static ObjectNode exported(TenantApi api, JsonNode row, SecretNames secrets) {
        ObjectNode connector =
                row.<ObjectNode>deepCopy().retain("name", "plugin", "topics", "settings", "paused");
        for (String setting : secretSettings(row)) {
            if (row.path("settings").path(setting).asText().equals(HIDDEN)) {
                requireRunningPlugin(api, row);
            }
            connector
                    .withObjectProperty("settings")
                    .put(setting, secrets.reference(secretKey(row, setting)));
        }
        Stream.of("topics", "settings")
                .filter(it -> row.path(it).isEmpty())
                .forEach(connector::remove);
        return row.path("paused").asBoolean() ? connector : connector.without("paused");
    }

    /** Without the plugin, the broker cannot tell which settings are secret, and hides them all. */
    private static void requireRunningPlugin(TenantApi api, JsonNode row) {
        String plugin = row.path("plugin").asText();
        if (!api.get("/connector-plugins").findValuesAsText("plugin").contains(plugin)) {
            throw new ApiException(
                    409,
                    "cannot export connector '%s': its plugin '%s' does not run, or the caller may not describe it"
                            .formatted(row.path("name").asText(), plugin));
        }
    }
}
