// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.session;

import io.mortise.kernel.routing.TopicSelection;
import io.mortise.kernel.state.StateLog;
import io.mortise.spi.broker.Topic;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** Finds the topics that stored sessions subscribe to, whether they are connected or not. */
public final class SubscribedTopics {
    private SubscribedTopics() {}

    /**
     * Searches all stored sessions for subscriptions to the given topics. May block.
     *
     * @return the topics in which a subscription may match; null while sessions are being recovered
     */
    public static @Nullable List<Topic> among(Collection<Topic> topics, SessionRegistry sessions) {
        StateLog<StoredSession> log = sessions.log();
        if (!log.readable()) {
            return null;
        }
        List<Topic> found = new ArrayList<>();
        List<Topic> left = new ArrayList<>(topics);
        boolean complete = log.eachState((key, session) -> move(key, session, left, found));
        return complete ? found : null;
    }

    private static void move(
            String key, StoredSession session, List<Topic> left, List<Topic> found) {
        left.removeIf(topic -> subscribes(key, session, topic) && found.add(topic));
    }

    private static boolean subscribes(String key, StoredSession session, Topic topic) {
        for (var subscription : session.subscriptions.values()) {
            if (TopicSelection.mayHold(topic, subscription.filter())
                    && key.startsWith(StateLog.key(topic.tenant(), ""))) {
                return true;
            }
        }
        return session.takenOver().stream()
                .anyMatch(it -> it.partition().topic().equals(topic.id()));
    }
}
