// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.core;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.protocol.rocketmq.codec.Fields;
import io.mortise.protocol.rocketmq.codec.Json;
import io.mortise.protocol.rocketmq.codec.JsonReader;

import java.util.List;

/**
 * What mqadmin sets on a topic. It holds for RocketMQ's clients only.
 *
 * @param permission the sum of {@link #READABLE} and {@link #WRITABLE}
 * @param messageType one of {@link #MESSAGE_TYPES}
 * @param order shown to tools; every queue is in order
 */
public record TopicSettings(int permission, String messageType, boolean order) {
    public static final int READABLE = 4;
    public static final int WRITABLE = 2;
    public static final List<String> MESSAGE_TYPES =
            List.of("UNSPECIFIED", "NORMAL", "FIFO", "DELAY", "TRANSACTION", "MIXED");
    public static final TopicSettings DEFAULT =
            new TopicSettings(READABLE | WRITABLE, "UNSPECIFIED", false);

    static TopicSettings parse(String text) {
        Fields fields = JsonReader.object(text.getBytes(UTF_8));
        return new TopicSettings(
                fields.integer("perm"), fields.text("type"), fields.flag("order", false));
    }

    String text() {
        return Json.text(Json.object("perm", permission, "type", messageType, "order", order));
    }
}
