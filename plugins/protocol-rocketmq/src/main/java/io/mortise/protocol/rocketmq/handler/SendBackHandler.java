// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.handler;

import io.mortise.protocol.rocketmq.codec.Fields;
import io.mortise.protocol.rocketmq.codec.Properties;
import io.mortise.protocol.rocketmq.core.GroupId;
import io.mortise.protocol.rocketmq.core.Sender;
import io.mortise.protocol.rocketmq.core.Sent;
import io.mortise.protocol.rocketmq.core.Services;
import io.mortise.protocol.rocketmq.mapping.MessageIds;
import io.mortise.protocol.rocketmq.mapping.Names;
import io.mortise.protocol.rocketmq.mapping.RocketMessage;
import io.mortise.protocol.rocketmq.session.Request;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.Topic;

import java.util.ArrayList;
import java.util.List;

/**
 * Handles messages that a consumer sends back. Each goes to the group's retry topic after a delay,
 * or to its dead-letter topic.
 */
final class SendBackHandler {
    private static final int FIRST_LEVEL = 3;

    private final Services services;

    SendBackHandler(Services services) {
        this.services = services;
    }

    void sendBack(Request request) {
        Fields fields = request.fields();
        GroupId group = services.groups().admit(request.caller(), fields.text("group"));
        long position = fields.number("offset");
        int level = fields.integer("delayLevel");
        int most =
                fields.integer(
                        "maxReconsumeTimes", services.groups().settings(group).retryMaxTimes());
        List<String> likely = new ArrayList<>(List.of(Names.RETRY + group.name()));
        String origin = fields.text("originTopic", "");
        if (!origin.isEmpty()) {
            likely.add(origin);
        }
        request.after(
                MessageLookup.byPosition(services, request, position, likely),
                found -> {
                    RocketMessage message = found.message();
                    String id = MessageIds.text(request.connection().storeHost(), position);
                    message.properties()
                            .putIfAbsent(
                                    Properties.RETRY_TOPIC,
                                    services.names().rocketMqName(found.topic().name()));
                    message.properties().putIfAbsent(Properties.ORIGIN_MESSAGE_ID, id);
                    message.properties()
                            .putIfAbsent(
                                    Properties.UNIQUE_KEY,
                                    id); // a message of another protocol keeps its original id
                    Topic original =
                            origin.isEmpty()
                                    ? null
                                    : services.catalog().find(group.tenant(), origin);
                    services.statistics()
                            .sentBack(group, original == null ? found.topic() : original);
                    int times = message.reconsumeTimes();
                    if (level < 0 || times >= most) {
                        forward(request, Names.DEAD_LETTERS + group.name(), message, 0);
                    } else {
                        long delay =
                                services.settings()
                                        .delayMillis(
                                                level == 0 ? FIRST_LEVEL + (long) times : level);
                        forward(
                                request,
                                Names.RETRY + group.name(),
                                message,
                                services.clock().wallMillis() + delay);
                    }
                });
    }

    private static void forward(
            Request request, String topic, RocketMessage message, long dueMillis) {
        request.connection()
                .sender()
                .forward(
                        request.caller(),
                        topic,
                        message.reconsumed(message.reconsumeTimes() + 1),
                        dueMillis,
                        new Sender.Outcome() {
                            @Override
                            public void sent(Sent sent) {
                                request.reply();
                            }

                            @Override
                            public void refused(Refusal refusal) {
                                request.refuse(refusal);
                            }
                        });
    }
}
