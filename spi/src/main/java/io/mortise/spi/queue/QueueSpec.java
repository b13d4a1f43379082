// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.queue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.TenantId;

import java.util.Map;

/**
 * The declaration of a queue. Only the options can change afterwards, through {@link Queue#change}.
 *
 * @param name 1 to 65535 bytes of UTF-8 without NUL. Names that begin with {@code $} are reserved
 *     for the broker, except those with {@link #HIDDEN_PREFIX}
 * @param durable true if the queue, its filters and its acknowledgements survive a restart of the
 *     broker. A queue that is not durable uses no disk space
 * @param attributes data of the declaring plugin, which the kernel stores unchanged. It interprets
 *     only {@link #DEFAULT_PRIORITY}
 */
public record QueueSpec(
        TenantId tenant,
        String name,
        boolean durable,
        QueueOptions options,
        Map<String, String> attributes) {
    /**
     * The attribute with the priority of messages that have none, as a decimal number from 0 to
     * 255. Without it, they have priority 0. Nodes below feature level 23 ignore it.
     *
     * @since 1.3
     */
    public static final String DEFAULT_PRIORITY = "mortise.default-priority";

    /**
     * The beginning of the names of queues that a plugin uses for its own work. {@link Queues#all}
     * and the administration API omit them, so the plugin must delete them. Use it only from
     * feature level 23 on.
     *
     * @since 1.4
     */
    public static final String HIDDEN_PREFIX = "$plugin/";

    private static final int MAX_BYTES = 65_535;

    /**
     * Validates the name and copies the attributes.
     *
     * @throws IllegalArgumentException if the name or the default priority is invalid
     */
    public QueueSpec {
        int bytes = name.getBytes(UTF_8).length;
        if (bytes == 0 || bytes > MAX_BYTES || name.indexOf('\0') >= 0) {
            throw new IllegalArgumentException(
                    "a queue name must have 1 to "
                            + MAX_BYTES
                            + " bytes and no NUL; its length is "
                            + bytes);
        }
        attributes = Map.copyOf(attributes);
        String priority = attributes.get(DEFAULT_PRIORITY);
        if (priority != null && Integer.parseUnsignedInt(priority) >>> Byte.SIZE != 0) {
            throw new IllegalArgumentException(
                    "the default priority must be at most 255, not " + priority);
        }
    }

    /** Creates a declaration with the default options and no attributes. */
    public QueueSpec(TenantId tenant, String name, boolean durable) {
        this(tenant, name, durable, QueueOptions.DEFAULT, Map.of());
    }

    /**
     * Returns the priority of messages that have none.
     *
     * @since 1.3
     */
    public int defaultPriority() {
        return Integer.parseInt(attributes.getOrDefault(DEFAULT_PRIORITY, "0"));
    }
}
