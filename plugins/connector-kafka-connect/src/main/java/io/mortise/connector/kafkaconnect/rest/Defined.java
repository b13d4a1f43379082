// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect.rest;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.connector.kafkaconnect.rest.BrokerRequests.RefusedRequest;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Converts a connector's definition between the broker's format and Kafka Connect's.
 *
 * @param row the connector as the administration API returns it
 */
record Defined(JsonNode row) {
    static final String PLUGIN = "connector-kafka-connect";
    static final String CLASS = "connector.class";
    static final String TOPICS = "topics";
    private static final String OWN_TOPICS = "connector.topics";

    String name() {
        return row.path("name").asText();
    }

    boolean ours() {
        return row.path("plugin").asText().equals(PLUGIN);
    }

    /**
     * Returns the configuration in Kafka Connect's format. Secrets are masked with asterisks, which
     * keep the stored value when they are sent back.
     */
    Map<String, String> config() {
        Map<String, String> config = new TreeMap<>(Call.texts(row.path("settings")));
        if (config.containsKey("type") && !config.containsKey(CLASS)) {
            config.putIfAbsent(CLASS, config.remove("type"));
        }
        config.put("name", name());
        if (!topics().isEmpty()) {
            config.put(TOPICS, String.join(",", topics()));
        } else if (config.containsKey(OWN_TOPICS)) {
            config.put(TOPICS, config.remove(OWN_TOPICS));
        }
        return config;
    }

    List<String> topics() {
        List<String> topics = new ArrayList<>();
        row.path(TOPICS).forEach(topic -> topics.add(topic.asText()));
        return topics;
    }

    /**
     * Returns the body of the administration request that creates a connector.
     *
     * @param config the configuration in Kafka Connect's format
     * @param ownTopics whether {@code topics} is the connector's own setting, as for Kafka
     *     Connect's sources, instead of the broker's topic list
     */
    static Map<String, Object> body(String name, Map<String, String> config, boolean ownTopics) {
        if (!config.getOrDefault("name", name).equals(name)) {
            throw new RefusedRequest(
                    400, "the configuration has the name " + config.get("name") + ", not " + name);
        }
        Map<String, String> settings = new HashMap<>(config);
        settings.remove("name");
        String topics = settings.remove(TOPICS);
        if (ownTopics && topics != null) {
            settings.put(OWN_TOPICS, topics);
        }
        Map<String, Object> body = new HashMap<>();
        body.put("name", name);
        body.put("plugin", PLUGIN);
        body.put(TOPICS, ownTopics || topics == null ? List.of() : list(topics));
        body.put("settings", settings);
        return body;
    }

    private static List<String> list(String text) {
        return Arrays.stream(text.split(",", -1))
                .map(String::strip)
                .filter(each -> !each.isEmpty())
                .toList();
    }
}
