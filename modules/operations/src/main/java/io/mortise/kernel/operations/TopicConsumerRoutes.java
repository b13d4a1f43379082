// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.operations;

import io.mortise.kernel.admin.AdminCall;
import io.mortise.kernel.admin.AdminRouter;
import io.mortise.kernel.admin.Page;
import io.mortise.kernel.admin.Right;
import io.mortise.kernel.admin.TopicReaders;
import io.mortise.kernel.admin.TopicRoutes;
import io.mortise.kernel.session.SessionDirectory;
import io.mortise.kernel.topic.BrokerTopics;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;

import java.util.List;
import java.util.Map;

/** {@code /topics/{name}/consumers}: the readers of a topic. */
final class TopicConsumerRoutes {
    private static final int MAX_WAITING_SESSIONS = 100;

    private TopicConsumerRoutes() {}

    /** Adds the route. */
    static void add(
            AdminRouter router,
            BrokerTopics topics,
            List<TopicReaders> readers,
            SessionDirectory sessions) {
        router.route(
                "GET",
                "/topics/{name}/consumers",
                Right.to(Operation.DESCRIBE, ResourceType.TOPIC),
                call -> list(call, TopicRoutes.topic(topics, call), readers, sessions));
    }

    private static Object list(
            AdminCall call, Topic topic, List<TopicReaders> readers, SessionDirectory sessions) {
        Page<TopicReaders.Reader> page = Page.of(call);
        readers.forEach(kind -> kind.list(call, topic, page));
        Map<String, Object> answer = page.answer("consumers", it -> it);
        answer.put(
                "waitingSessions",
                call.seesClients() && !call.anyQuery().has("after")
                        ? sessions.waitingIn(topic, MAX_WAITING_SESSIONS)
                        : List.of());
        return answer;
    }
}
