// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.transaction;

import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.queue.offset.QueuedMessage;
import io.mortise.spi.TopicId;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Encodes and decodes the entries of the commit record of a plugin's transaction, as specified in
 * docs/internals/file-formats.md. Stateless.
 */
final class Decision {
    /** The key of the entry that distinguishes a transaction from the previous one. */
    static final String NUMBER = "number";

    /** The key of the entry that lists the ids of the held records, as ranges. */
    static final String HELD = "held";

    private static final int PARTS = 4;

    private Decision() {}

    static Map<String, String> texts(
            String number, List<QueuedMessage> acknowledged, Collection<Long> heldIds) {
        Map<String, String> texts = new HashMap<>(Map.of(NUMBER, number));
        if (!heldIds.isEmpty()) {
            texts.put(HELD, ranges(heldIds));
        }
        acknowledged.forEach(message -> texts.put(key(message), ""));
        return texts;
    }

    private static String ranges(Collection<Long> ascending) {
        var text = new StringJoiner(" ");
        long[] ids = ascending.stream().mapToLong(Long::longValue).toArray();
        int first = 0;
        for (int i = 0; i < ids.length; i++) {
            if (i + 1 == ids.length || ids[i + 1] != ids[i] + 1) {
                text.add(ids[first] + "-" + ids[i]);
                first = i + 1;
            }
        }
        return text.toString();
    }

    static List<Long> heldIds(Map<String, String> texts) {
        return Stream.ofNullable(texts.get(HELD))
                .flatMap(it -> Stream.of(it.split(" ")))
                .map(range -> range.split("-", 2))
                .flatMapToLong(
                        it -> LongStream.rangeClosed(Long.parseLong(it[0]), Long.parseLong(it[1])))
                .boxed()
                .toList();
    }

    static String key(QueuedMessage message) {
        PartitionKey in = message.partition();
        return in.topic() + " " + in.index() + " " + message.offset() + " " + message.queue();
    }

    static List<QueuedMessage> acknowledged(Map<String, String> texts) {
        return texts.keySet().stream()
                .filter(key -> !key.equals(NUMBER) && !key.equals(HELD))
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
