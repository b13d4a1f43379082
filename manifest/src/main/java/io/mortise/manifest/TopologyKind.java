// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.manifest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.mortise.manifest.client.ApiException;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The base class of AMQP's objects, which the API has below {@code /topology}. The broker lists
 * only those that last until they are deleted, so the others are neither exported nor pruned.
 */
abstract class TopologyKind implements Kind {
    static final int BATCH_SIZE = 100;

    /** Returns why the broker cannot show AMQP's objects, or null if it can. */
    static @Nullable String whyUnavailable(TenantApi api) {
        try {
            api.get("/topology/exchanges?limit=1");
            return null;
        } catch (ApiException refused) {
            if (refused.status() != 404 && !refused.reason().equals("UNSUPPORTED")) {
                throw refused;
            }
            return String.valueOf(refused.getMessage());
        }
    }

    /** Returns the value that the broker assumes for each optional field. */
    abstract ObjectNode defaults();

    /** Like {@link #plan}, on a broker that can show AMQP's objects. */
    abstract void compare(Planner planner);

    @Override
    public final void plan(Planner planner) {
        List<Resource> declared = planner.declared(this);
        if (declared.isEmpty() && !planner.prunes(this)) {
            return;
        }
        String unavailable = whyUnavailable(planner.api());
        if (unavailable == null) {
            compare(planner);
        } else if (declared.isEmpty()) {
            planner.warn("AMQP's objects are not pruned: " + unavailable);
        } else {
            planner.refuse(
                    declared.getFirst(), "", "cannot apply " + section() + ": " + unavailable);
        }
    }

    final String path() {
        return "/topology/" + section();
    }

    @Override
    public final String validationPath() {
        return path() + "/validate";
    }

    @Override
    public @Nullable String uniqueKey(String tenant, Resource resource) {
        return tenant + "/" + resource.name();
    }

    /** Returns the name of a stored object to which a prefix applies. */
    String prefixedName(JsonNode row) {
        return row.path("name").asText();
    }

    /** Returns the stored objects, with all fields. */
    final List<JsonNode> stored(TenantApi api) {
        return api.rows(path() + "?limit=10000", "objects");
    }

    /** Returns the stored and the declared objects. One that is both is listed twice. */
    final List<JsonNode> storedAndDeclared(Planner planner) {
        List<JsonNode> objects = new ArrayList<>(stored(planner.api()));
        planner.declared(this).forEach(it -> objects.add(it.toJson()));
        return objects;
    }

    final Map<String, JsonNode> storedByName(TenantApi api) {
        Map<String, JsonNode> rows = new LinkedHashMap<>();
        stored(api).forEach(row -> rows.put(row.path("name").asText(), row));
        return rows;
    }

    /**
     * Returns the names of the stored objects that are within the pruned scope and not declared.
     */
    final List<String> surplus(Planner planner) {
        return planner.prunes(this)
                ? planner.surplus(this, storedByName(planner.api()).keySet())
                : List.of();
    }

    /** Returns a declared object with all fields. */
    final ObjectNode withDefaults(ObjectNode body) {
        return defaults().setAll(body);
    }

    /** Returns a copy without the fields that have their default. */
    final ObjectNode withoutDefaults(JsonNode row) {
        ObjectNode object = row.deepCopy();
        defaults()
                .forEachEntry(
                        (field, value) -> {
                            if (isSame(value, row.path(field))) {
                                object.remove(field);
                            }
                        });
        return object;
    }

    /** Compares the texts, because a parsed number may have another class than a declared one. */
    static boolean isSame(JsonNode one, JsonNode other) {
        return one.toString().equals(other.toString());
    }

    /** Returns a value as a change shows it. */
    static String text(JsonNode value) {
        return value.isTextual() ? value.asText() : value.toString();
    }

    /** Adds the creation of a named object. */
    final void create(Planner planner, Stage stage, Planner.Validated object) {
        planner.add(stage, creation(planner, object), put(planner, object.body()));
    }

    final Change creation(Planner planner, Planner.Validated object) {
        List<String> details =
                withoutDefaults(object.body())
                        .propertyStream()
                        .filter(it -> !it.getKey().equals("name"))
                        .map(it -> it.getKey() + ": " + text(it.getValue()))
                        .toList();
        return planner.change(Change.Action.CREATE, this, object.resource().name(), details);
    }

    /** Returns the declared objects that the broker accepts and does not have as given. */
    static List<Planner.Validated> changed(List<Planner.Validated> objects) {
        return objects.stream().filter(it -> it.result().path("changes").asBoolean()).toList();
    }

    final Runnable put(Planner planner, JsonNode object) {
        return () -> planner.api().send("PUT", path(), object);
    }

    final Runnable delete(Planner planner, JsonNode object) {
        return () -> planner.api().send("POST", path() + "/delete", object);
    }

    /** Returns the deletion of a named object, which discards no more than the plan shows. */
    final Runnable delete(Planner planner, String name) {
        ObjectNode body = JsonNodeFactory.instance.objectNode().put("name", name);
        return planner.deletesData()
                ? planner.boundedDeletion(deletion(planner, name), path() + "/delete", body)
                : delete(planner, body);
    }

    final Change deletion(Planner planner, String name) {
        return planner.change(Change.Action.DELETE, this, name, List.of());
    }

    @Override
    public final List<ObjectNode> export(TenantApi api, String prefix) {
        return stored(api).stream()
                .filter(it -> prefixedName(it).startsWith(prefix))
                .map(this::withoutDefaults)
                .toList();
    }
}
