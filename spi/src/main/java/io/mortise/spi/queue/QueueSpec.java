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
 *     for the broker
 * @param durable true if the queue, its filters and its acknowledgements survive a restart of the
 *     broker. A queue that is not durable uses no disk space
 * @param attributes data of the declaring plugin, which the kernel stores unchanged and never
 *     interprets
 */
public record QueueSpec(
        TenantId tenant,
        String name,
        boolean durable,
        QueueOptions options,
        Map<String, String> attributes) {
    private static final int MAX_BYTES = 65_535;

    /**
     * Validates the name and copies the attributes.
     *
     * @throws IllegalArgumentException if the name is invalid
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
    }

    /** Creates a declaration with the default options and no attributes. */
    public QueueSpec(TenantId tenant, String name, boolean durable) {
        this(tenant, name, durable, QueueOptions.DEFAULT, Map.of());
    }
}
