// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect.rest;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;

import io.mortise.connector.kafkaconnect.rest.BrokerRequests.RefusedRequest;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Handles the requests below {@code /connectors/NAME/offsets}. */
final class PositionAnswers {
    private static final String POSITIONS = "positions";
    private static final String TOPIC = "kafka_topic";
    private static final String PARTITION = "kafka_partition";
    private static final String OFFSET = "kafka_offset";

    /** Writes JSON with sorted keys, the form in which source positions are stored. */
    private static final ObjectMapper ORDERED =
            new ObjectMapper().enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS);

    private PositionAnswers() {}

    private static String at(Defined defined) {
        return BrokerRequests.at("connectors", defined.name()) + "/" + POSITIONS;
    }

    static Answer show(Call call, Defined defined) {
        boolean sink = PluginAnswers.direction(call, defined).equals("sink");
        List<Object> offsets = new ArrayList<>();
        Map<String, String> positions = Call.texts(call.broker().get(at(defined)).path(POSITIONS));
        positions.values().removeIf("null"::equals); // the source has deleted this offset
        positions.forEach(
                (partition, offset) ->
                        offsets.add(sink ? sinks(partition, offset) : sources(partition, offset)));
        return Answer.ok(Map.of("offsets", offsets));
    }

    private static Map<String, Object> sinks(String partition, String offset) {
        int dash = partition.lastIndexOf('-');
        Map<String, Object> place = new LinkedHashMap<>();
        place.put(TOPIC, partition.substring(0, dash));
        place.put(PARTITION, Integer.valueOf(partition.substring(dash + 1)));
        return pair(place, Map.of(OFFSET, Long.valueOf(offset)));
    }

    private static Map<String, Object> sources(String partition, String offset) {
        try {
            return pair(ORDERED.readTree(partition), ORDERED.readTree(offset));
        } catch (JsonProcessingException foreign) {
            return pair(partition, offset);
        }
    }

    private static Map<String, Object> pair(Object partition, Object offset) {
        Map<String, Object> pair = new LinkedHashMap<>();
        pair.put("partition", partition);
        pair.put("offset", offset);
        return pair;
    }

    static Answer change(Call call, Defined defined) {
        JsonNode offsets = call.object().path("offsets");
        if (!offsets.isArray() || offsets.isEmpty()) {
            throw new RefusedRequest(400, "'offsets' must be a non-empty list");
        }
        boolean sink = !PluginAnswers.isSource(call, defined.config());
        Map<String, @Nullable String> positions = new HashMap<>();
        for (JsonNode each : offsets) {
            JsonNode partition = each.path("partition");
            JsonNode offset = each.path("offset");
            if (!offset.isObject() && !offset.isNull()) {
                throw new RefusedRequest(
                        400, "each 'offset' must be a JSON object, or null to reset it");
            }
            if (sink) {
                positions.put(
                        partition.path(TOPIC).asText() + "-" + partition.path(PARTITION).asText(),
                        offset.isObject() ? offset.path(OFFSET).asText() : null);
            } else {
                positions.put(kept(partition), offset.isObject() ? kept(offset) : null);
            }
        }
        call.broker().send("PATCH", at(defined), Map.of(POSITIONS, positions));
        return alteredResponse();
    }

    private static String kept(JsonNode object) {
        try {
            Map<String, Object> members =
                    ORDERED.convertValue(object, new TypeReference<Map<String, Object>>() {});
            return ORDERED.writeValueAsString(members);
        } catch (JsonProcessingException | IllegalArgumentException noObject) {
            throw new RefusedRequest(400, "a partition or offset is not a JSON object: " + object);
        }
    }

    static Answer reset(Call call, Defined defined) {
        call.broker().send("DELETE", at(defined), null);
        return alteredResponse();
    }

    private static Answer alteredResponse() {
        return Answer.ok(Map.of("message", "The offsets for this connector have been altered"));
    }
}
