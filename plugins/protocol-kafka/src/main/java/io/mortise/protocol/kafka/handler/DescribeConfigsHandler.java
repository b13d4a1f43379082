// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.coordinator.GroupConfigs;
import io.mortise.protocol.kafka.session.KafkaConnection;
import io.mortise.protocol.kafka.session.Request;
import io.mortise.protocol.kafka.session.RequestHandler;
import io.mortise.spi.broker.HeldMessages;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics.ConfigKey;
import io.mortise.spi.security.Operation;

import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Handles DescribeConfigs for topics, groups and the broker configs that Kafka's tools read. */
public final class DescribeConfigsHandler implements RequestHandler<DescribeConfigsRequestData> {
    /**
     * The maximum number of duplicate resources per request. Each resource returns about 50
     * configs, so unlimited duplicates could fill the heap.
     */
    private static final int MAX_REPEATS = 1_000;

    /**
     * Appended to a topic's name to ask for the number of its held messages. That is no config of
     * the topic itself, because tools set again what they have described.
     */
    private static final String HELD_SUFFIX = "/" + HeldMessages.COUNT_CONFIG;

    private static final ConfigKey HELD_COUNT =
            new ConfigKey(
                    HeldMessages.COUNT_CONFIG,
                    "long",
                    "0",
                    "The messages that wait until they are due or committed.");

    private final Services services;
    private final GroupConfigs groups;

    public DescribeConfigsHandler(Services services, GroupConfigs groups) {
        this.services = services;
        this.groups = groups;
    }

    @Override
    public void handle(Request<DescribeConfigsRequestData> request) {
        new Answer(request).give();
    }

    /**
     * Builds the response to one request, loading the group and broker config keys at most once.
     */
    private final class Answer {
        private final Request<DescribeConfigsRequestData> request;
        private final KafkaConnection connection;
        private final Completions completions = new Completions();
        private @Nullable CompletionStage<List<ConfigKey>> groupKeys;
        private @Nullable CompletionStage<List<ConfigKey>> brokerKeys;
        private final Set<String> named = new HashSet<>();
        private int repeats;
        private int groupsNamed;

        Answer(Request<DescribeConfigsRequestData> request) {
            this.request = request;
            this.connection = request.connection();
        }

        void give() {
            var response = new DescribeConfigsResponseData();
            for (DescribeConfigsResource asked : request.message().resources()) {
                var result =
                        new DescribeConfigsResult()
                                .setResourceType(asked.resourceType())
                                .setResourceName(asked.resourceName());
                response.results().add(result);
                if (!named.add(asked.resourceType() + " " + asked.resourceName())
                        && ++repeats > MAX_REPEATS) {
                    fail(
                            result,
                            Errors.INVALID_REQUEST,
                            "the request contains too many duplicate resources");
                    continue;
                }
                switch (ConfigResource.Type.forId(asked.resourceType())) {
                    case TOPIC -> describeTopic(asked, result);
                    case GROUP -> describeGroup(asked, result);
                    case BROKER -> describeBroker(asked, result);
                    default ->
                            fail(
                                    result,
                                    Errors.INVALID_REQUEST,
                                    ConfigChange.whyNoConfigs(asked.resourceType()));
                }
            }
            completions.then(() -> request.respond(response));
        }

        private void describeTopic(DescribeConfigsResource asked, DescribeConfigsResult result) {
            String resource = asked.resourceName();
            boolean ofHeld = resource.endsWith(HELD_SUFFIX);
            String name =
                    ofHeld
                            ? resource.substring(0, resource.length() - HELD_SUFFIX.length())
                            : resource;
            Topic topic = services.find(connection, name);
            if (!Access.topic(connection.identity(), Operation.DESCRIBE_CONFIGS, name)) {
                fail(result, Errors.TOPIC_AUTHORIZATION_FAILED);
            } else if (topic == null) {
                fail(result, Errors.UNKNOWN_TOPIC_OR_PARTITION);
            } else if (ofHeld) {
                completions.add(
                        services.broker().heldMessages().count(topic),
                        count ->
                                result.configs()
                                        .add(
                                                ConfigValue.ofFigure(HELD_COUNT, count)
                                                        .described(request.message(), true)),
                        (error, message) -> fail(result, error, message));
            } else {
                List<ConfigKey> keys = services.topics().configKeys();
                add(asked, keys, key -> ConfigValue.ofTopic(topic, key), result);
            }
        }

        private void describeGroup(DescribeConfigsResource asked, DescribeConfigsResult result) {
            String id = asked.resourceName();
            String fault = ConfigChange.groupFault(id, ++groupsNamed);
            if (!Access.group(connection.identity(), Operation.DESCRIBE_CONFIGS, id)) {
                fail(result, Errors.GROUP_AUTHORIZATION_FAILED);
            } else if (fault != null) {
                fail(result, Errors.INVALID_REQUEST, fault);
            } else {
                if (groupKeys == null) {
                    groupKeys = groups.keys();
                }
                Map<String, String> own = groups.of(Services.tenant(connection), id);
                addLater(asked, groupKeys, key -> ConfigValue.ofGroup(own, key), result);
            }
        }

        private void describeBroker(DescribeConfigsResource asked, DescribeConfigsResult result) {
            String self = Integer.toString(services.broker().self().id());
            if (!Access.broker(connection.identity(), Operation.DESCRIBE_CONFIGS)) {
                fail(result, Errors.CLUSTER_AUTHORIZATION_FAILED);
            } else if (asked.resourceName().equals(self)
                    || services.broker().brokerNodes().stream()
                            .anyMatch(
                                    it -> asked.resourceName().equals(Integer.toString(it.id())))) {
                if (brokerKeys == null) {
                    brokerKeys =
                            CompletableFuture.supplyAsync(
                                    () -> BrokerConfigs.all(services),
                                    services.scheduler()::execute);
                }
                addLater(asked, brokerKeys, ConfigValue::ofBroker, result);
            } else if (!asked.resourceName()
                    .isEmpty()) { // an empty name requests cluster defaults; there are none
                fail(
                        result,
                        Errors.INVALID_REQUEST,
                        "broker '"
                                + asked.resourceName()
                                + "' is not this broker, whose id is "
                                + self);
            }
        }

        private void addLater(
                DescribeConfigsResource asked,
                CompletionStage<List<ConfigKey>> keys,
                Function<ConfigKey, ConfigValue> values,
                DescribeConfigsResult result) {
            completions.add(
                    keys,
                    known -> add(asked, known, values, result),
                    (error, message) -> fail(result, error, message));
        }

        private void add(
                DescribeConfigsResource asked,
                List<ConfigKey> keys,
                Function<ConfigKey, ConfigValue> values,
                DescribeConfigsResult result) {
            boolean readOnly = asked.resourceType() == ConfigResource.Type.BROKER.id();
            List<String> names = asked.configurationKeys();
            for (ConfigKey key : keys) {
                if (names == null || names.isEmpty() || names.contains(key.name())) {
                    result.configs().add(values.apply(key).described(request.message(), readOnly));
                }
            }
        }
    }

    private static void fail(DescribeConfigsResult result, Errors error) {
        fail(result, error, error.message());
    }

    private static void fail(DescribeConfigsResult result, Errors error, String message) {
        result.setErrorCode(error.code()).setErrorMessage(message);
    }
}
