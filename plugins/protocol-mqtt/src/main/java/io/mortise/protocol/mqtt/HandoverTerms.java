// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.mqtt;

import io.mortise.protocol.mqtt.rules.TopicRules;
import io.mortise.protocol.mqtt.session.ConnectionSnapshot;
import io.mortise.protocol.mqtt.session.MqttSettings;
import io.mortise.spi.broker.ShareStrategies;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** Decides whether a version of the plugin can continue the connections of an earlier one. */
final class HandoverTerms {
    private static final String FORMAT = "format";
    private static final String STRATEGIES = "strategies";
    private static final String TOPIC_RULES = "topicRules";

    private HandoverTerms() {}

    static Map<String, String> of(MqttSettings settings, TopicRules rules) {
        Map<String, String> terms = new HashMap<>();
        terms.put(FORMAT, ConnectionSnapshot.FORMAT);
        ShareStrategies strategies = settings.shareStrategies();
        terms.put(STRATEGIES, strategies.otherwise() + " " + new TreeMap<>(strategies.byGroup()));
        terms.put(TOPIC_RULES, rules.text());
        announcedLimits(settings).forEach((name, limit) -> terms.put(name, limit.toString()));
        return terms;
    }

    /** Returns why connections that were accepted on the earlier terms must close, or null. */
    static @Nullable String objection(
            Map<String, String> earlier, MqttSettings settings, TopicRules rules) {
        if (!ConnectionSnapshot.FORMAT.equals(earlier.get(FORMAT))) {
            return "the versions use different formats for the state of a connection";
        }
        if (!Objects.equals(earlier.get(STRATEGIES), of(settings, rules).get(STRATEGIES))) {
            return "the strategies of shared subscriptions have changed";
        }
        // Clients would keep the subscriptions that the earlier rules gave them.
        if (!earlier.getOrDefault(TOPIC_RULES, "").equals(rules.text())) {
            return "topicRewrite or autoSubscribe has changed";
        }
        for (Map.Entry<String, Integer> limit : announcedLimits(settings).entrySet()) {
            if (limit.getValue() < Integer.parseInt(earlier.get(limit.getKey()))) {
                return limit.getKey()
                        + " is lower than the value that was announced to the clients";
            }
        }
        return null;
    }

    /** Returns the limits of a CONNACK on which a client may rely until it disconnects. */
    private static Map<String, Integer> announcedLimits(MqttSettings settings) {
        return Map.of(
                "maxPacketBytes",
                settings.maxPacketBytes(),
                "receiveMaximum",
                settings.receiveMaximum(),
                "maxInboundTopicAliases",
                settings.maxInboundTopicAliases());
    }
}
