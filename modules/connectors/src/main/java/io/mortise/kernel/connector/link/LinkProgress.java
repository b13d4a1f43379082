// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.link;

import java.util.Comparator;
import java.util.List;

/**
 * The result of one attempt to promote or revert topics. The caller repeats its request until it is
 * done, so no request lasts long, and a crash between two requests needs no recovery.
 *
 * @param waiting what the next attempt waits for; empty if done
 * @param topics the selected topics, once done
 * @param notes what the operator should know about the result
 */
public record LinkProgress(
        boolean done, String waiting, List<TopicResult> topics, List<String> notes) {
    /**
     * The result for one topic.
     *
     * @param changed false if the topic had this state before
     * @param lag the number of offsets that a promotion has left in the source, as last known; -1
     *     if that is unknown
     */
    public record TopicResult(String topic, PromotionState state, boolean changed, long lag) {}

    static LinkProgress waitingFor(String what) {
        return new LinkProgress(false, what, List.of(), List.of());
    }

    static LinkProgress done(List<TopicResult> topics, List<String> notes) {
        return new LinkProgress(
                true,
                "",
                topics.stream().sorted(Comparator.comparing(TopicResult::topic)).toList(),
                List.copyOf(notes));
    }
}
