// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.manifest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.mortise.manifest.client.ApiException;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Topics. The declared configs are all of a topic's own: the others return to their defaults. */
final class TopicKind implements Kind {
    static final TopicKind INSTANCE = new TopicKind();

    private static final int BATCH_SIZE = 250;

    /**
     * The topics that protocol-amqp creates for exchanges, queues and streams, which are neither
     * pruned nor exported. They are known by name, so that they are also safe while the plugin is
     * stopped.
     */
    private static final Pattern OF_AMQP =
            Pattern.compile(
                    "amq\\.(default|transient|direct|fanout|headers|match|(exchange|queue)\\..*)");

    private static final List<Field> FIELDS =
            List.of(
                    Field.required("name", "The topic's name."),
                    Field.optional(
                            "partitions",
                            Field.Type.COUNT,
                            "Can only grow. If omitted, a new topic has the broker's default."),
                    Field.optional(
                            "configs",
                            Field.Type.SETTINGS,
                            "All of the topic's own settings, such as retention.ms: 7d."));

    private TopicKind() {}

    @Override
    public String name() {
        return "topic";
    }

    @Override
    public List<Field> fields() {
        return FIELDS;
    }

    /** The broker refuses two names that differ only in dots and underscores. */
    @Override
    public String uniqueKey(String tenant, Resource resource) {
        return tenant + "/" + resource.name().replace('.', '_');
    }

    @Override
    public void plan(Planner planner) {
        TenantApi api = planner.api();
        Map<String, JsonNode> existing = existing(api);
        for (Planner.Validated topic : planner.validate(this, BATCH_SIZE)) {
            JsonNode current = existing.get(topic.resource().name());
            if (current == null) {
                create(planner, topic);
            } else {
                update(planner, topic, current);
            }
        }
        existing.keySet().removeIf(OF_AMQP.asMatchPredicate());
        existing.values().removeIf(TopicKind::isLinked);
        List<String> surplus = new ArrayList<>(planner.surplus(this, existing.keySet()));
        if (!surplus.isEmpty()) { // A manifest from before a promotion does not have the topic.
            surplus.removeAll(ConnectorKind.promotedTopics(api));
        }
        for (String name : surplus) {
            Change change = planner.change(Change.Action.DELETE, this, name, List.of());
            String path = TenantApi.path("topics", name) + "/delete";
            ObjectNode body = JsonNodeFactory.instance.objectNode().put("ifUnneeded", true);
            planner.addDeletionOfData(
                    Stage.DELETE_DATA, change, () -> planner.boundedDeletion(change, path, body));
        }
    }

    private static Map<String, JsonNode> existing(TenantApi api) {
        Map<String, JsonNode> topics = api.list("topics", "name");
        topics.values().removeIf(it -> it.path("internal").asBoolean());
        return topics;
    }

    /** Returns true if a link has created the topic and manages its configs. */
    private static boolean isLinked(JsonNode row) {
        return !row.path("configs").path("link.owner").asText().isEmpty();
    }

    private void create(Planner planner, Planner.Validated topic) {
        List<String> details = new ArrayList<>();
        if (topic.resource().has("partitions")) {
            details.add("partitions: " + topic.resource().text("partitions"));
        }
        topic.result()
                .path("configs")
                .forEachEntry((key, value) -> details.add(key + ": " + value.asText()));
        planner.add(
                Stage.TOPICS,
                planner.change(Change.Action.CREATE, this, topic.resource().name(), details),
                () -> planner.api().send("POST", "/topics", topic.body()));
    }

    private void update(Planner planner, Planner.Validated topic, JsonNode current) {
        ObjectNode patch = JsonNodeFactory.instance.objectNode();
        List<String> details = new ArrayList<>();
        int partitions = current.path("partitions").asInt();
        int declared = topic.resource().get("partitions").asInt(partitions);
        if (declared != partitions) {
            patch.put("partitions", declared);
            details.add("partitions: " + partitions + " -> " + declared);
        }
        JsonNode before = current.path("configs");
        JsonNode after = topic.result().path("configs");
        Set<String> keys = new TreeSet<>();
        // The plugin's own configs stay. Without them, a stream would get the default retention.
        if (!OF_AMQP.matcher(topic.resource().name()).matches() && !isLinked(current)) {
            before.fieldNames().forEachRemaining(keys::add);
        }
        after.fieldNames().forEachRemaining(keys::add);
        for (String key : keys) {
            if (!before.path(key).equals(after.path(key))) {
                patch.withObjectProperty("configs").set(key, after.get(key));
                details.add(
                        key
                                + ": "
                                + before.path(key).asText("default")
                                + " -> "
                                + after.path(key).asText("default"));
            }
        }
        if (!patch.isEmpty()) {
            String name = topic.resource().name();
            String path = TenantApi.path("topics", name);
            String subject =
                    "the retention of topic '%s' of tenant '%s' becomes shorter, which can delete messages"
                            .formatted(name, planner.api().tenant());
            planner.add(
                    Stage.TOPICS,
                    planner.change(Change.Action.UPDATE, this, name, details),
                    patch.has("configs")
                            ? planner.guarded(
                                    topic.resource(), "configs", subject, "PATCH", path, patch)
                            : () -> planner.api().send("PATCH", path, patch));
        }
    }

    @Override
    public List<ObjectNode> export(TenantApi api, String prefix) {
        List<ObjectNode> topics = new ArrayList<>();
        existing(api)
                .forEach(
                        (name, row) -> {
                            if (name.startsWith(prefix)
                                    && !OF_AMQP.matcher(name).matches()
                                    && !isLinked(row)) {
                                topics.add(exported(name, row));
                            }
                        });
        return topics;
    }

    private static ObjectNode exported(String name, JsonNode row) {
        if (!row.has("configs")) {
            throw new ApiException(
                    403, "an export needs the right describe_configs on the topic '" + name + "'");
        }
        ObjectNode topic =
                JsonNodeFactory.instance
                        .objectNode()
                        .put("name", name)
                        .put("partitions", row.path("partitions").asInt());
        return row.path("configs").isEmpty() ? topic : topic.set("configs", row.path("configs"));
    }
}
