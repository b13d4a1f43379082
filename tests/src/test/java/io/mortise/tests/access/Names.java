// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.access;

/** Converts MQTT addresses and filters, which the model uses, to the names of other protocols. */
final class Names {
    static final String CATCH_ALL = "mqtt";

    private Names() {}

    /** Returns the topic that stores an address. */
    static String topic(String address) {
        return address.startsWith("/") ? CATCH_ALL : address.split("/", 2)[0];
    }

    /** Returns the record key of an address that has several levels. */
    static String key(String address) {
        return address.startsWith("/") ? address : address.split("/", 2)[1];
    }

    /** Returns true for the topics of AMQP and of RocketMQ's groups, and for their addresses. */
    static boolean isInternal(String name) {
        return name.startsWith("amq.") || name.startsWith("rocketmq.");
    }

    static boolean hasWildcard(String filter) {
        return filter.contains("+") || filter.contains("#");
    }

    static boolean beginsWithWildcard(String filter) {
        return filter.startsWith("+") || filter.startsWith("#");
    }

    /** Returns true if an MQTT topic filter matches an address. */
    static boolean matches(String filter, String address) {
        String[] wanted = filter.split("/", -1);
        String[] levels = address.split("/", -1);
        for (int i = 0; i < wanted.length; i++) {
            if (wanted[i].equals("#")) {
                return true;
            } else if (i == levels.length
                    || !(wanted[i].equals("+") || wanted[i].equals(levels[i]))) {
                return false;
            }
        }
        return wanted.length == levels.length;
    }

    /** Returns the routing key or binding key in {@code amq.topic}. */
    static String amqpKey(String filter) {
        return filter.replace(".", "%2E").replace('/', '.').replace('+', '*');
    }

    static String natsSubject(String filter) {
        return (filter.startsWith("/") ? "%00" : "") + amqpKey(filter).replace('#', '>');
    }

    static String rocketMqTopic(String topic) {
        return topic.replace("rocketmq.retry.", "%RETRY%")
                .replace("rocketmq.dlq.", "%DLQ%")
                .replace('.', '%');
    }
}
