// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.manifest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.mortise.manifest.client.ApiException;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** AMQP's durable exchanges. The broker refuses to change one. */
final class ExchangeKind extends TopologyKind {
    static final ExchangeKind INSTANCE = new ExchangeKind();

    private static final Set<String> TYPES_WITH_MESSAGES =
            Set.of("x-delayed-message", "x-recent-history");
    private static final List<Field> FIELDS =
            List.of(
                    Field.required("name", "The name of a durable AMQP exchange."),
                    Field.optional(
                            "type",
                            Field.Type.TEXT,
                            "direct, fanout, topic, headers or an x- type. Default: direct. It"
                                    + " cannot change."),
                    Field.optional(
                            "internal",
                            Field.Type.FLAG,
                            "True if clients cannot publish to it. Default: false. It cannot"
                                    + " change."),
                    Field.optional(
                            "arguments",
                            Field.Type.TABLE,
                            "All arguments, such as alternate-exchange. They cannot change."));

    private ExchangeKind() {}

    @Override
    public String name() {
        return "exchange";
    }

    @Override
    public List<Field> fields() {
        return FIELDS;
    }

    @Override
    ObjectNode defaults() {
        ObjectNode defaults = JsonNodeFactory.instance.objectNode();
        return defaults.put("type", "direct")
                .put("internal", false)
                .set("arguments", defaults.objectNode());
    }

    @Override
    void compare(Planner planner) {
        changed(planner.validate(this, BATCH_SIZE))
                .forEach(it -> create(planner, Stage.EXCHANGES_AND_QUEUES, it));
        List<String> surplus = surplus(planner);
        if (surplus.isEmpty()) {
            return;
        }
        Set<String> withMessages = withMessages(planner);
        Map<String, String> needed = neededByOthers(planner);
        for (String name : surplus) {
            if (needed.containsKey(name)) {
                planner.warn(
                        "exchange '%s' of tenant '%s' is not declared, but stays because %s is bound to it"
                                .formatted(name, planner.api().tenant(), needed.get(name)));
            } else if (withMessages.contains(name)) {
                planner.addDeletionOfData(
                        Stage.DELETE_EXCHANGES_AND_QUEUES,
                        deletion(planner, name),
                        () -> delete(planner, name));
            } else {
                planner.add(
                        Stage.DELETE_EXCHANGES_AND_QUEUES,
                        deletion(planner, name),
                        delete(planner, name));
            }
        }
    }

    /**
     * Returns the names of the exchanges without which messages would be lost: those whose type
     * keeps messages, and the undeclared ones through which such messages, dead letters or the
     * unroutable messages of a remaining exchange are routed.
     */
    Set<String> withMessages(Planner planner) {
        TenantApi api = planner.api();
        Set<String> surplus = Set.copyOf(surplus(planner));
        Set<String> needed =
                stored(api).stream()
                        .filter(it -> TYPES_WITH_MESSAGES.contains(it.path("type").asText()))
                        .map(this::prefixedName)
                        .collect(Collectors.toCollection(HashSet::new));
        if (surplus.isEmpty()) {
            return needed;
        }
        Stream.concat(namedByQueues(planner), namedByPolicies(planner))
                .filter(surplus::contains)
                .forEach(needed::add);
        List<Link> links = new ArrayList<>();
        Set<String> bound = neededByOthers(planner).keySet();
        for (JsonNode exchange : storedAndDeclared(planner)) {
            String name = prefixedName(exchange);
            String alternate = exchange.at("/arguments/alternate-exchange").asText();
            if (surplus.contains(name) && !bound.contains(name)) {
                links.add(new Link(name, alternate));
            } else if (surplus.contains(alternate)) {
                needed.add(alternate);
            }
        }
        BindingKind.INSTANCE.stored(api).stream()
                .filter(it -> it.path("destinationType").asText().equals("exchange"))
                .map(it -> new Link(it.path("source").asText(), it.path("destination").asText()))
                .forEach(links::add);
        links.removeIf(it -> !surplus.contains(it.destination()));
        for (boolean grown = true; grown; ) {
            grown = false;
            for (Link link : links) {
                grown |= needed.contains(link.source()) && needed.add(link.destination());
            }
        }
        return needed;
    }

    /** Two exchanges of which the first passes messages to the second. */
    private record Link(String source, String destination) {}

    private static Stream<String> namedByQueues(Planner planner) {
        return QueueKind.INSTANCE.storedAndDeclared(planner).stream()
                .map(it -> it.at("/arguments/x-dead-letter-exchange").asText());
    }

    private static Stream<String> namedByPolicies(Planner planner) {
        try {
            return PolicyKind.OF_USERS.remaining(planner).values().stream()
                    .map(it -> it.path("definition"))
                    .flatMap(
                            it ->
                                    Stream.of(
                                            it.path("dead-letter-exchange").asText(),
                                            it.path("alternate-exchange").asText()));
        } catch (ApiException refused) {
            // The owner of a few exchanges may not read policies.
            if (refused.status() != 403) {
                throw refused;
            }
            return Stream.empty();
        }
    }

    /**
     * Deleting an exchange deletes its bindings. Returns the exchanges that have a binding to
     * something outside the prefix, or to an object of a client, each with one such destination.
     */
    private Map<String, String> neededByOthers(Planner planner) {
        TenantApi api = planner.api();
        Set<String> exchanges = storedByName(api).keySet();
        Set<String> queues = QueueKind.INSTANCE.storedByName(api).keySet();
        Map<String, String> needed = new HashMap<>();
        for (JsonNode binding : api.rows("/bindings?limit=10000", "bindings")) {
            String destination = binding.path("destination").asText();
            boolean toQueue = binding.path("toQueue").asBoolean();
            if (!(toQueue ? queues : exchanges).contains(destination)
                    || !planner.prunes(this, destination)) {
                needed.putIfAbsent(
                        binding.path("source").asText(),
                        (toQueue ? "queue '" : "exchange '") + destination + "'");
            }
        }
        return needed;
    }
}
