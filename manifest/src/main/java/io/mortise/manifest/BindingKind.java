// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.manifest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

import org.jspecify.annotations.Nullable;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * AMQP's bindings. A binding is identified by its content, so it is created or deleted but never
 * updated. A document's prefix applies to its destination.
 */
final class BindingKind extends TopologyKind {
    static final BindingKind INSTANCE = new BindingKind();

    private static final List<Field> FIELDS =
            List.of(
                    Field.required("source", "The exchange from which messages are routed."),
                    Field.required(
                            "destination", "The queue or exchange to which they are routed."),
                    Field.choice("destinationType", "Default: queue.", "queue", "exchange"),
                    Field.optional(
                            "routingKey", Field.Type.TEXT, "The key or pattern. Default: empty."),
                    Field.optional(
                            "arguments",
                            Field.Type.TABLE,
                            "For a headers exchange, x-match and the headers."));

    private BindingKind() {}

    @Override
    public String name() {
        return "binding";
    }

    @Override
    public List<Field> fields() {
        return FIELDS;
    }

    @Override
    ObjectNode defaults() {
        ObjectNode defaults = JsonNodeFactory.instance.objectNode();
        return defaults.put("destinationType", "queue")
                .put("routingKey", "")
                .set("arguments", defaults.objectNode());
    }

    @Override
    public String prefixedName(Resource resource) {
        return resource.text("destination");
    }

    @Override
    String prefixedName(JsonNode row) {
        return row.path("destination").asText();
    }

    @Override
    public @Nullable String uniqueKey(String tenant, Resource resource) {
        return null;
    }

    @Override
    void compare(Planner planner) {
        refuseSurplusEnds(planner);
        Map<String, Resource> exchanges = declaredByName(planner, ExchangeKind.INSTANCE);
        Map<String, Resource> queues = declaredByName(planner, QueueKind.INSTANCE);
        Set<List<String>> created = new HashSet<>();
        for (Planner.Validated binding :
                changed(
                        planner.validate(
                                this, BATCH_SIZE, it -> withEnds(it, exchanges, queues)))) {
            ObjectNode object = withDefaults(binding.body());
            if (created.add(identity(object))) {
                planner.add(
                        Stage.BINDINGS,
                        change(planner, Change.Action.CREATE, object),
                        put(planner, binding.body()));
            }
        }
        if (planner.prunes(this)) {
            prune(planner);
        }
    }

    private static Map<String, Resource> declaredByName(Planner planner, Kind kind) {
        return planner.declared(kind).stream()
                .collect(Collectors.toMap(Resource::name, it -> it, (first, _) -> first));
    }

    /** Tells the broker about the declared ends, which may not exist yet. */
    private static ObjectNode withEnds(
            ObjectNode binding, Map<String, Resource> exchanges, Map<String, Resource> queues) {
        ObjectNode request = binding.deepCopy();
        Resource source = exchanges.get(binding.path("source").asText());
        if (source != null) {
            request.withArrayProperty("plannedExchanges").add(source.toJson());
        }
        boolean toQueue = toQueue(binding.path("destinationType"));
        Resource destination =
                (toQueue ? queues : exchanges).get(binding.path("destination").asText());
        if (destination != null) {
            request.withArrayProperty(toQueue ? "plannedQueues" : "plannedExchanges")
                    .add(destination.toJson());
        }
        return request;
    }

    private static boolean toQueue(JsonNode destinationType) {
        return !destinationType.asText().equals("exchange");
    }

    /** Such a binding would be deleted with its end. */
    private void refuseSurplusEnds(Planner planner) {
        Set<String> exchanges = Set.copyOf(ExchangeKind.INSTANCE.surplus(planner));
        Set<String> queues =
                planner.deletesData() ? Set.copyOf(QueueKind.INSTANCE.surplus(planner)) : Set.of();
        for (Resource binding : planner.declared(this)) {
            for (String end : List.of("source", "destination")) {
                boolean isQueue =
                        end.equals("destination") && toQueue(binding.get("destinationType"));
                if ((isQueue ? queues : exchanges).contains(binding.text(end))) {
                    planner.refuse(
                            binding,
                            end,
                            "%s '%s' is not declared, and would be pruned"
                                    .formatted(isQueue ? "queue" : "exchange", binding.text(end)));
                }
            }
        }
    }

    private void prune(Planner planner) {
        Set<List<String>> declared =
                planner.declared(this).stream()
                        .map(it -> identity(withDefaults(it.toJson())))
                        .collect(Collectors.toSet());
        // An exchange needs its bindings to deliver stored messages.
        Set<String> holding = ExchangeKind.INSTANCE.withMessages(planner);
        for (JsonNode row : stored(planner.api())) {
            if (declared.contains(identity(row)) || !planner.prunes(this, prefixedName(row))) {
                continue;
            }
            Change change = change(planner, Change.Action.DELETE, row);
            if (holding.contains(row.path("source").asText())) {
                planner.addDeletionOfData(
                        Stage.DELETE_BINDINGS, change, () -> delete(planner, row));
            } else {
                planner.add(Stage.DELETE_BINDINGS, change, delete(planner, row));
            }
        }
    }

    /** Both the broker and {@link TypedValues} sort the arguments. */
    private static List<String> identity(JsonNode binding) {
        return FIELDS.stream().map(it -> binding.path(it.name()).toString()).toList();
    }

    private Change change(Planner planner, Change.Action action, JsonNode binding) {
        ObjectNode given = withoutDefaults(binding);
        return planner.change(
                action,
                this,
                "%s -> %s %s"
                        .formatted(
                                text(binding.path("source")),
                                text(binding.path("destinationType")),
                                text(binding.path("destination"))),
                Stream.of("routingKey", "arguments")
                        .filter(given::has)
                        .map(it -> it + ": " + text(given.path(it)))
                        .toList());
    }
}
