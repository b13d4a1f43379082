// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.handler;

import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics.ConfigKey;

import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsSynonym;

import java.util.Map;

/**
 * One config of a topic, a group or the broker, in Kafka's terms.
 *
 * @param source Kafka's code for the source of the value
 */
record ConfigValue(ConfigKey key, String value, byte source) {
    private static final byte DYNAMIC_TOPIC_CONFIG = 1;
    private static final byte STATIC_BROKER_CONFIG = 4;
    private static final byte DEFAULT_CONFIG = 5;
    private static final byte DYNAMIC_GROUP_CONFIG = 8;

    /**
     * Returns a topic's config. An explicit value is reported as it was set, even if it is only
     * partly in effect.
     */
    static ConfigValue ofTopic(Topic topic, ConfigKey key) {
        String own = topic.configs().get(key.name());
        if (own != null) {
            return new ConfigValue(key, own, DYNAMIC_TOPIC_CONFIG);
        }
        String value = topic.config(key.name());
        return new ConfigValue(
                key,
                value,
                value.equals(key.defaultValue()) ? DEFAULT_CONFIG : STATIC_BROKER_CONFIG);
    }

    static ConfigValue ofGroup(Map<String, String> configs, ConfigKey key) {
        String own = configs.get(key.name());
        return own == null
                ? new ConfigValue(key, key.defaultValue(), DEFAULT_CONFIG)
                : new ConfigValue(key, own, DYNAMIC_GROUP_CONFIG);
    }

    static ConfigValue ofFigure(ConfigKey key, long figure) {
        return new ConfigValue(key, Long.toString(figure), DEFAULT_CONFIG);
    }

    static ConfigValue ofBroker(ConfigKey key) {
        return new ConfigValue(key, key.defaultValue(), STATIC_BROKER_CONFIG);
    }

    DescribeConfigsResourceResult described(DescribeConfigsRequestData asked, boolean readOnly) {
        var config =
                new DescribeConfigsResourceResult()
                        .setName(key.name())
                        .setValue(value)
                        .setReadOnly(readOnly)
                        .setConfigSource(source)
                        .setConfigType(type())
                        .setDocumentation(asked.includeDocumentation() ? key.doc() : null);
        if (asked.includeSynonyms()) {
            config.synonyms().add(synonym(value, source));
            if (source != DEFAULT_CONFIG && !readOnly) {
                config.synonyms().add(synonym(key.defaultValue(), DEFAULT_CONFIG));
            }
        }
        return config;
    }

    private DescribeConfigsSynonym synonym(String itsValue, byte itsSource) {
        return new DescribeConfigsSynonym()
                .setName(key.name())
                .setValue(itsValue)
                .setSource(itsSource);
    }

    /** Returns Kafka's code for the config's type. */
    private byte type() {
        return switch (key.type()) {
            case "boolean" -> 1;
            case "int" -> 3;
            case "long" -> 5;
            case "double" -> 6;
            case "list" -> 7;
            default -> 2;
        };
    }
}
