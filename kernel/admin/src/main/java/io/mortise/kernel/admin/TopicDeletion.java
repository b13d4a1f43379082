// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.admin;

import io.mortise.kernel.topic.BrokerTopics;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.Topic;

import java.util.List;
import java.util.Map;

/**
 * One request to delete a topic, or to preview that. Blocks.
 *
 * @param ifUnneeded true if a confirmation gives up only the messages that no reader needs. The
 *     preview then ignores the readers, because they may be deleted before the topic is
 */
record TopicDeletion(
        BrokerTopics topics,
        TopicDependents dependents,
        Topic topic,
        Guard guard,
        boolean ifUnneeded) {
    /** Returns the answer. */
    Object run() {
        if (guard.isPreview()) {
            return guard.answer(Map.of(), loss(ifUnneeded ? "" : dependents.names(topic)));
        } else if (guard.isForced() && !guard.isConfirmation()) {
            return delete(dependents.namesOrAny(topic));
        }
        admit(); // A request that is refused anyway must not disturb the publishers.
        try (Registration _ = TopicLosses.seal(topic)) {
            return delete(admit());
        }
    }

    /** Refuses the deletion, or returns the names of the dependents that the request gives up. */
    private String admit() {
        if (ifUnneeded || !guard.isConfirmation()) {
            guard.admit(loss(""));
            dependents.requireNoneOfAnyKind(topic);
            return "";
        }
        String names = dependents.names(topic);
        guard.admit(loss(names));
        return names;
    }

    private Loss loss(String dependentNames) {
        String noun = "topic '" + topic.name() + "'";
        Loss messages = TopicLosses.ofDeletion(topic, noun);
        // A repeated confirmation must spare a new topic of this name, even if that is empty.
        var empty =
                new Loss(
                        0,
                        0,
                        List.of(noun + " is empty"),
                        List.of(Loss.mark(topic.id().toString(), 0)));
        return Loss.sum(
                List.of(
                        messages.bounds().isEmpty() ? empty : messages,
                        dependentNames.isEmpty()
                                ? Loss.NONE
                                : Loss.finding("it holds messages for " + dependentNames)));
    }

    private Object delete(String dependentNames) {
        Loss loss = loss(dependentNames);
        boolean checked = dependentNames.isEmpty() && !guard.isForced();
        (checked ? topics.deleteIfUnneeded(topic.id()) : topics.delete(topic.id()))
                .toCompletableFuture()
                .join();
        return guard.answer(
                dependentNames.isEmpty()
                        ? Map.of()
                        : Map.of("warning", TopicDependents.reportLoss(topic, dependentNames)),
                loss);
    }
}
