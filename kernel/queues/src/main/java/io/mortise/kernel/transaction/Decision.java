// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.transaction;

import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.queue.offset.QueuedMessage;
import io.mortise.spi.TopicId;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * Encodes and decodes the entries of the commit record of a plugin's transaction, as specified in
 * docs/internals/file-formats.md. Stateless.
 */
final class Decision {
    /** The key of the entry that distinguishes a transaction from the previous one. */
    static final String NUMBER = "number";

    private static final int PARTS = 4;

    private Decision() {}

    static Map<String, String> texts(String number, List<QueuedMessage> acknowledged) {
        Map<String, String> texts = new HashMap<>(Map.of(NUMBER, number));
        acknowledged.forEach(message -> texts.put(key(message), ""));
        return texts;
    }

    static String key(QueuedMessage message) {
        PartitionKey in = message.partition();
        return in.topic() + " " + in.index() + " " + message.offset() + " " + message.queue();
    }

    static List<QueuedMessage> acknowledged(Map<String, String> texts) {
        return texts.keySet().stream()
                .filter(key -> !key.equals(NUMBER))
                .map(Decision::message)
                .toList();
    }

    private static QueuedMessage message(String key) {
        String[] parts = key.split(" ", PARTS);
        var topic = new TopicId(UUID.fromString(parts[0]));
        return new QueuedMessage(
                parts[3],
                new PartitionKey(topic, Integer.parseInt(parts[1])),
                Long.parseLong(parts[2]));
    }
}
