// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect.rest;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.connector.kafkaconnect.rest.BrokerRequests.RefusedRequest;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/** Handles the requests below {@code /connectors}. */
final class ConnectorAnswers {
    private static final String CONNECTORS = "connectors";
    private static final String WORKER = "mortise";

    /**
     * The paused connectors that a client asked to stop. They are reported as STOPPED, because
     * clients wait for that state.
     */
    private final Set<String> stopped = ConcurrentHashMap.newKeySet();

    private static String at(String name) {
        return BrokerRequests.at(CONNECTORS, name);
    }

    /**
     * Returns the definition of a hosted connector.
     *
     * @throws RefusedRequest if there is no hosted connector with this name
     */
    Defined definition(Call call, String name) {
        var defined = new Defined(call.broker().get(at(name)));
        if (!defined.ours()) {
            throw new RefusedRequest(
                    404,
                    "connector "
                            + name
                            + " is not a Kafka Connect connector: use the broker's API");
        }
        return defined;
    }

    Answer list(Call call) {
        List<Defined> all = new ArrayList<>();
        call.broker()
                .get("/" + CONNECTORS)
                .path(CONNECTORS)
                .forEach(row -> all.add(new Defined(row)));
        all.removeIf(each -> !each.ours());
        if (!call.uri().parameters().containsKey("expand")) {
            return Answer.ok(all.stream().map(Defined::name).toList());
        }
        Map<String, Object> expanded = new LinkedHashMap<>();
        for (Defined each : all) {
            Map<String, Object> one = new LinkedHashMap<>();
            if (call.has("expand", "info")) {
                one.put("info", info(call, each));
            }
            if (call.has("expand", "status")) {
                one.put("status", status(call, each));
            }
            expanded.put(each.name(), one);
        }
        return Answer.ok(expanded);
    }

    Map<String, Object> info(Call call, String name) {
        return info(call, definition(call, name));
    }

    private static Map<String, Object> info(Call call, Defined defined) {
        Map<String, Object> info = new LinkedHashMap<>();
        info.put("name", defined.name());
        info.put("config", defined.config());
        List<Object> tasks = new ArrayList<>();
        statuses(defined).forEach(task -> tasks.add(id(defined, task)));
        info.put("tasks", tasks);
        info.put("type", PluginAnswers.direction(call, defined));
        return info;
    }

    private static JsonNode statuses(Defined defined) {
        return defined.row().path("status").path("tasks");
    }

    private static Map<String, Object> id(Defined defined, JsonNode task) {
        Map<String, Object> id = new LinkedHashMap<>();
        id.put("connector", defined.name());
        id.put("task", task.path("task").asInt());
        return id;
    }

    Answer create(Call call) {
        JsonNode body = call.object();
        String state = body.path("initial_state").asText("RUNNING").toUpperCase(Locale.ROOT);
        if (!Set.of("RUNNING", "PAUSED", "STOPPED").contains(state)) {
            throw new RefusedRequest(
                    400, "initial_state must be RUNNING, PAUSED or STOPPED, not " + state);
        }
        if (!body.path("config").isObject()) {
            throw new RefusedRequest(400, "the body must be {\"name\": ..., \"config\": {...}}");
        }
        Map<String, String> config = Call.config(body.path("config"));
        return create(
                call, body.path("name").asText(config.getOrDefault("name", "")), config, state);
    }

    private Answer create(Call call, String name, Map<String, String> config, String state) {
        Map<String, Object> body = Defined.body(name, config, PluginAnswers.isSource(call, config));
        body.put("paused", !state.equals("RUNNING"));
        call.broker().send("POST", "/" + CONNECTORS, body);
        noteStopped(name, state.equals("STOPPED"));
        return new Answer(201, info(call, name));
    }

    /**
     * Replaces a connector's whole configuration, or creates the connector if it does not exist.
     */
    Answer configure(Call call, String name) {
        Map<String, String> config = Call.config(call.object());
        Defined before;
        try {
            before = definition(call, name);
        } catch (RefusedRequest refused) {
            if (refused.status() == 404) {
                return create(call, name, config, "RUNNING");
            }
            throw refused;
        }
        return change(call, before, config);
    }

    /** Changes individual settings. A null value removes a setting. */
    Answer adjust(Call call, String name) {
        Defined before = definition(call, name);
        Map<String, String> config = new HashMap<>(before.config());
        Call.texts(call.object())
                .forEach(
                        (setting, value) -> {
                            if (value == null) {
                                config.remove(setting);
                            } else {
                                config.put(setting, value);
                            }
                        });
        return change(call, before, config);
    }

    private Answer change(Call call, Defined before, Map<String, String> config) {
        boolean ownTopics = before.topics().isEmpty() && PluginAnswers.isSource(call, config);
        Map<String, Object> body = Defined.body(before.name(), config, ownTopics);
        Map<String, @Nullable Object> settings = new TreeMap<>();
        before.row().path("settings").fieldNames().forEachRemaining(it -> settings.put(it, null));
        if (body.get("settings") instanceof Map<?, ?> given) {
            given.forEach((setting, value) -> settings.put(setting.toString(), value));
        }
        call.broker()
                .send(
                        "PATCH",
                        at(before.name()),
                        Map.of(Defined.TOPICS, body.get(Defined.TOPICS), "settings", settings));
        return Answer.ok(info(call, before.name()));
    }

    Answer delete(Call call, String name) {
        definition(call, name);
        call.broker().send("DELETE", at(name), null);
        stopped.remove(name);
        return Answer.done();
    }

    Map<String, Object> status(Call call, String name) {
        return status(call, definition(call, name));
    }

    private Map<String, Object> status(Call call, Defined defined) {
        Map<String, Object> status = new LinkedHashMap<>();
        status.put("name", defined.name());
        status.put("connector", state(defined, defined.row().path("status")));
        List<Object> tasks = new ArrayList<>();
        statuses(defined).forEach(task -> tasks.add(task(defined, task)));
        status.put("tasks", tasks);
        status.put("type", PluginAnswers.direction(call, defined));
        return status;
    }

    private Map<String, Object> task(Defined defined, JsonNode task) {
        Map<String, Object> status = new LinkedHashMap<>();
        status.put("id", task.path("task").asInt());
        status.putAll(state(defined, task));
        return status;
    }

    /** Returns the status with Kafka Connect's state names, the only ones that its tools know. */
    private Map<String, Object> state(Defined defined, JsonNode status) {
        String state = status.path("state").asText();
        Map<String, Object> shown = new LinkedHashMap<>();
        shown.put(
                "state",
                switch (state) {
                    case "STARTING", "RETRYING" -> "RESTARTING";
                    case "PAUSED" -> stopped.contains(defined.name()) ? "STOPPED" : state;
                    default -> state;
                });
        shown.put("worker_id", WORKER);
        String error = status.path("lastError").asText();
        if (!error.isEmpty()) {
            shown.put("trace", error);
        }
        return shown;
    }

    List<Object> tasks(Call call, String name) {
        Defined defined = definition(call, name);
        List<Object> tasks = new ArrayList<>();
        statuses(defined)
                .forEach(
                        task ->
                                tasks.add(
                                        Map.of(
                                                "id",
                                                id(defined, task),
                                                "config",
                                                defined.config())));
        return tasks;
    }

    Answer taskStatus(Call call, String name, String index) {
        Defined defined = definition(call, name);
        for (JsonNode task : statuses(defined)) {
            if (task.path("task").asText().equals(index)) {
                return Answer.ok(task(defined, task));
            }
        }
        throw new RefusedRequest(404, "connector " + name + " has no task " + index);
    }

    /** Returns the topics that the connector lists or currently reads. No history is kept. */
    Answer topics(Call call, String name) {
        Defined defined = definition(call, name);
        Set<String> topics = new TreeSet<>(defined.topics());
        topics.addAll(defined.row().path("status").path("lag").findValuesAsText("topic"));
        return Answer.ok(Map.of(name, Map.of("topics", topics)));
    }

    /** Only checks that the connector exists, because {@link #topics} has no history to reset. */
    Answer resetTopics(Call call, String name) {
        definition(call, name);
        return new Answer(202, null);
    }

    Answer restart(Call call, String name) {
        Defined defined = definition(call, name);
        boolean failed = defined.row().path("status").path("state").asText().equals("FAILED");
        if (failed || !call.has("onlyFailed", "true")) {
            call.broker().send("POST", at(name) + "/restart", null);
        }
        return call.has("includeTasks", "true") || call.has("onlyFailed", "true")
                ? new Answer(202, status(call, name))
                : Answer.done();
    }

    Answer restartTask(Call call, String name, String task) {
        definition(call, name);
        call.broker()
                .send(
                        "POST",
                        BrokerRequests.at(CONNECTORS, name)
                                + BrokerRequests.at("tasks", task)
                                + "/restart",
                        null);
        return Answer.done();
    }

    /**
     * Pauses, stops or resumes a connector.
     *
     * @param how pause, stop or resume; the first two have the same effect, because a paused
     *     connector has no tasks
     */
    Answer change(Call call, String name, String how) {
        definition(call, name);
        call.broker().send("POST", at(name) + (how.equals("resume") ? "/resume" : "/pause"), null);
        noteStopped(name, how.equals("stop"));
        return new Answer(how.equals("stop") ? 204 : 202, null);
    }

    private void noteStopped(String name, boolean is) {
        if (is) {
            stopped.add(name);
        } else {
            stopped.remove(name);
        }
    }
}
