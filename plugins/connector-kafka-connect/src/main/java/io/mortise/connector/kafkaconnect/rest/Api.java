// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect.rest;

import io.mortise.connector.kafkaconnect.rest.BrokerRequests.RefusedRequest;

import org.apache.kafka.common.utils.internals.AppInfoParser;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Routes each REST request to its handler. */
final class Api {
    private final String clusterId;
    private final ConnectorAnswers connectors = new ConnectorAnswers();

    Api(String clusterId) {
        this.clusterId = clusterId;
    }

    /**
     * Handles a request and returns its response.
     *
     * @throws RefusedRequest if the request is rejected
     */
    Answer answer(Call call) {
        List<String> path = call.path();
        return switch (path.isEmpty() ? "" : path.getFirst()) {
            case "" -> is(call, "GET") ? about() : unknown(call);
            case "health" ->
                    is(call, "GET")
                            ? Answer.ok(
                                    Map.of("status", "healthy", "message", "ready for requests"))
                            : unknown(call);
            case "connectors" -> connectors(call, path.subList(1, path.size()));
            case "connector-plugins" -> plugins(call, path.subList(1, path.size()));
            case "admin" ->
                    throw new RefusedRequest(
                            501,
                            "log levels cannot be changed through this API: set them"
                                    + " in the broker's configuration");
            default -> unknown(call);
        };
    }

    private static boolean is(Call call, String method) {
        return call.method().equals(method);
    }

    private static Answer unknown(Call call) {
        throw new RefusedRequest(
                404, "there is no " + call.method() + " " + call.uri().path() + " here");
    }

    /** Returns the server information, with the Kafka Connect version whose API is implemented. */
    private Answer about() {
        Map<String, Object> about = new LinkedHashMap<>();
        about.put("version", AppInfoParser.getVersion());
        about.put("commit", AppInfoParser.getCommitId());
        about.put("kafka_cluster_id", clusterId);
        return Answer.ok(about);
    }

    private Answer connectors(Call call, List<String> path) {
        if (path.isEmpty()) {
            return switch (call.method()) {
                case "GET" -> connectors.list(call);
                case "POST" -> connectors.create(call);
                default -> unknown(call);
            };
        }
        String name = path.getFirst();
        String asked = call.method() + " " + String.join("/", path.subList(1, path.size()));
        return switch (asked) {
            case "GET " -> Answer.ok(connectors.info(call, name));
            case "DELETE " -> connectors.delete(call, name);
            case "GET config" -> Answer.ok(connectors.definition(call, name).config());
            case "PUT config" -> connectors.configure(call, name);
            case "PATCH config" -> connectors.adjust(call, name);
            case "GET status" -> Answer.ok(connectors.status(call, name));
            case "GET tasks" -> Answer.ok(connectors.tasks(call, name));
            case "GET topics" -> connectors.topics(call, name);
            case "PUT topics/reset" -> connectors.resetTopics(call, name);
            case "GET offsets" -> PositionAnswers.show(call, connectors.definition(call, name));
            case "PATCH offsets" -> PositionAnswers.change(call, connectors.definition(call, name));
            case "DELETE offsets" -> PositionAnswers.reset(call, connectors.definition(call, name));
            case "POST restart" -> connectors.restart(call, name);
            case "PUT pause", "PUT stop", "PUT resume" ->
                    connectors.change(call, name, path.getLast());
            default -> task(call, name, path);
        };
    }

    private Answer task(Call call, String name, List<String> path) {
        if (path.size() == 4 && path.get(1).equals("tasks")) {
            String asked = call.method() + " " + path.getLast();
            if (asked.equals("POST restart")) {
                return connectors.restartTask(call, name, path.get(2));
            } else if (asked.equals("GET status")) {
                return connectors.taskStatus(call, name, path.get(2));
            }
        }
        return unknown(call);
    }

    private static Answer plugins(Call call, List<String> path) {
        String asked =
                call.method()
                        + " "
                        + String.join("/", path.subList(Math.min(1, path.size()), path.size()));
        return switch (asked) {
            case "GET " -> path.isEmpty() ? PluginAnswers.list(call) : unknown(call);
            case "GET config" -> PluginAnswers.settings(call, path.getFirst());
            case "PUT config/validate" -> PluginAnswers.validate(call, path.getFirst());
            default -> unknown(call);
        };
    }
}
