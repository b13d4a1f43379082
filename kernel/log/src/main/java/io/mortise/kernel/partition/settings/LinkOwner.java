// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.partition.settings;

import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.Topic;

import org.jspecify.annotations.Nullable;

import java.util.Map;

/** The topic config that makes a link the only writer of a topic. */
public final class LinkOwner {
    /** The name of the topic config that names the link. */
    public static final String OWNER = "link.owner";

    private LinkOwner() {}

    /** Returns the name of the link that owns a topic, or null. */
    public static @Nullable String of(Topic topic) {
        return of(topic.configs());
    }

    /** Like {@link #of(Topic)}. The empty default names no link, also if a tool has set it. */
    public static @Nullable String of(Map<String, String> configs) {
        String owner = configs.getOrDefault(OWNER, "");
        return owner.isEmpty() ? null : owner;
    }

    /** Returns the refusal for a writer other than the link. Clients do not retry it. */
    public static Refusal readOnly(String topic, String owner) {
        return new Refusal(
                Reason.INVALID_REQUEST,
                "topic '%s' is a read-only copy that link '%s' writes. Write to its source instead"
                        .formatted(topic, owner));
    }
}
