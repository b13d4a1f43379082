// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.codec.FieldValue;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The metadata of a virtual host.
 *
 * @param tags labels that the broker does not interpret
 * @param defaultQueueType the type of queues that are declared without one, or null for classic
 */
public record HostMetadata(
        String description, List<String> tags, @Nullable String defaultQueueType) {
    /** The metadata of a virtual host for which none was set. */
    public static final HostMetadata NONE = new HostMetadata("", List.of(), null);

    private static final List<String> TYPES = List.of("classic", "quorum", "stream");

    /** The prefix of a stored field table. A stored text without it is only a description. */
    private static final String TABLE = "\0";

    /**
     * Validates the metadata.
     *
     * @throws IllegalArgumentException if the queue type is unknown
     */
    public HostMetadata {
        tags = List.copyOf(tags);
        if (defaultQueueType != null && !TYPES.contains(defaultQueueType)) {
            throw new IllegalArgumentException(
                    "default_queue_type '"
                            + defaultQueueType
                            + "' is not a valid queue type; valid: "
                            + String.join(", ", TYPES));
        }
    }

    /** Encodes the metadata as the text of a definition. */
    String text() {
        if (tags.isEmpty() && defaultQueueType == null && !description.startsWith(TABLE)) {
            return description;
        }
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("description", description);
        fields.put("tags", tags);
        if (defaultQueueType != null) {
            fields.put("default-queue-type", defaultQueueType);
        }
        return TABLE + StoredDefinition.write(FieldTable.of(fields));
    }

    static HostMetadata of(String text) {
        if (!text.startsWith(TABLE)) {
            return new HostMetadata(text, List.of(), null);
        }
        FieldTable fields = StoredDefinition.read(text.substring(TABLE.length()));
        FieldValue tags = fields.get("tags");
        FieldValue type = fields.get("default-queue-type");
        return new HostMetadata(
                text(fields.get("description")),
                tags != null && tags.value() instanceof List<?> list
                        ? list.stream().map(it -> text((FieldValue) it)).toList()
                        : List.of(),
                type == null ? null : text(type));
    }

    private static String text(@Nullable FieldValue value) {
        return value == null ? "" : String.valueOf(value.value());
    }

    /**
     * Returns the declaration's arguments, with the default queue type added if they have no type
     * and the queue is durable, not exclusive and not auto-delete. Other queues must be classic.
     */
    FieldTable typed(DeclaredQueue.Request wanted) {
        boolean lasting = wanted.durable() && wanted.owner() == null && !wanted.autoDelete();
        return defaultQueueType == null
                        || !lasting
                        || wanted.arguments().get(DeclaredQueue.TYPE) != null
                ? wanted.arguments()
                : wanted.arguments().with(DeclaredQueue.TYPE, defaultQueueType);
    }
}
