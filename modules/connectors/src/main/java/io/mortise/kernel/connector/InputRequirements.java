// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.kernel.record.PublisherIdentity;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.connector.Connector;
import io.mortise.spi.connector.ProcessorConnector;
import io.mortise.spi.connector.Settings;

import org.jspecify.annotations.Nullable;

/**
 * The settings that a processor's input topics must have for its results to be right. They are
 * checked with its definition, and before each batch, because topics can be created and altered.
 */
record InputRequirements(boolean needsPublisher, boolean accumulates) {
    static InputRequirements of(Connector connector, Settings settings) {
        return connector instanceof ProcessorConnector it
                ? new InputRequirements(
                        it.needsPublisher(settings), it.accumulatesRecords(settings))
                : new InputRequirements(false, false);
    }

    /** Returns why a topic cannot be an input, and the remedy, or null if it can. */
    @Nullable String fault(Topic topic) {
        if (needsPublisher && !PublisherIdentity.isStoredBy(topic)) {
            return withoutPublisher(topic);
        }
        if (accumulates && topic.config("cleanup.policy").contains("compact")) {
            return ("topic %s is compacted, so a running total would count a replaced value beside"
                            + " its successor. If every message is a new event, read them from a"
                            + " topic with cleanup.policy=delete")
                    .formatted(topic.name());
        }
        return null;
    }

    static String withoutPublisher(Topic topic) {
        return "topic %s does not store the publisher of its messages. Run 'mortise topic config %s --set %s=true'"
                .formatted(topic.name(), topic.name(), PublisherIdentity.CONFIG);
    }
}
