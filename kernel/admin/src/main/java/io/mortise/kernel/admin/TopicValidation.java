// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.admin;

import io.mortise.kernel.partition.settings.LinkOwner;
import io.mortise.kernel.topic.BrokerTopic;
import io.mortise.kernel.topic.BrokerTopics;
import io.mortise.spi.broker.Topics.TopicSpec;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * {@code POST /topics/validate}: checks that topics can be created as given, or changed to be so.
 */
final class TopicValidation implements AdminHandler {
    private static final int MAX_TOPICS = 1_000;

    private final BrokerTopics topics;

    TopicValidation(BrokerTopics topics) {
        this.topics = topics;
    }

    @Override
    public Object handle(AdminCall call) {
        call.tenant(); // An invalid tenant is an error of the request, and not of each topic.
        return Validation.ofEach(
                call.bodies("name", "partitions", "configs"),
                MAX_TOPICS,
                (body, result) -> check(call, body, result));
    }

    private void check(AdminCall call, AdminCall.Body body, Validation result) {
        String name = body.text("name");
        BrokerTopic topic = topics.find(call.tenant(), name);
        call.require(
                topic == null ? Operation.CREATE : Operation.DESCRIBE_CONFIGS,
                ResourceType.TOPIC,
                name);
        Map<String, String> configs = new TreeMap<>();
        body.values("configs")
                .forEach(
                        (key, value) ->
                                result.check(
                                        "configs." + key,
                                        () ->
                                                configs.putAll(
                                                        BrokerTopics.normalized(
                                                                Map.of(key, value)))));
        result.put("configs", configs);
        result.check(
                "configs",
                () ->
                        TopicRoutes.requireSubject(
                                call, name, topic == null ? Map.of() : topic.configs(), configs));
        boolean configsAreValid = result.isValid();
        int partitions = body.integer("partitions", -1);
        if (topic == null || topic.internal()) {
            result.check("name", () -> topics.validateName(call.tenant(), name));
            if (partitions != -1) {
                result.check("partitions", () -> BrokerTopics.validatePartitions(partitions));
            }
            if (result.isValid()) {
                var spec = new TopicSpec(call.tenant(), name, partitions, configs, false);
                result.check("configs", () -> topics.validate(spec).toCompletableFuture().join());
            }
            return;
        }
        if (partitions != -1 && partitions != topic.partitionCount()) {
            result.check("partitions", () -> checkPartitions(call, topic, partitions));
        }
        if (configsAreValid && !configs.equals(topic.configs())) {
            result.check("configs", () -> checkConfigs(call, topic, configs));
        }
    }

    private static void checkPartitions(AdminCall call, BrokerTopic topic, int partitions) {
        if (partitions < topic.partitionCount()) {
            throw AdminCall.invalid(
                    "topic '%s' has %d partitions, and their number can only grow"
                            .formatted(topic.name(), topic.partitionCount()));
        }
        call.require(Operation.ALTER, ResourceType.TOPIC, topic.name());
        BrokerTopics.validatePartitions(partitions);
    }

    private void checkConfigs(AdminCall call, BrokerTopic topic, Map<String, String> configs) {
        call.require(Operation.ALTER_CONFIGS, ResourceType.TOPIC, topic.name());
        Map<String, @Nullable String> changes = new HashMap<>();
        if (LinkOwner.of(topic) == null) { // A manifest keeps the configs that a link has set.
            topic.configs().keySet().forEach(key -> changes.put(key, null));
        }
        changes.putAll(configs);
        topics.validateConfig(topic.id(), changes).toCompletableFuture().join();
    }
}
