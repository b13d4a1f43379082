// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.grpc;

import io.mortise.protocol.rocketmq.codec.Fields;
import io.mortise.protocol.rocketmq.codec.Frames;
import io.mortise.protocol.rocketmq.codec.JsonWriter;
import io.mortise.protocol.rocketmq.core.GrpcMembers;
import io.mortise.protocol.rocketmq.grpc.wire.ClientSettings;
import io.mortise.protocol.rocketmq.grpc.wire.ClientType;
import io.mortise.protocol.rocketmq.grpc.wire.Requests;
import io.netty.util.NetUtil;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** Presents a gRPC client's settings to remoting tools in the same way as RocketMQ's proxy. */
record GrpcMember(ClientSession session, String clientId, ClientSettings settings, long sinceMillis)
        implements GrpcMembers.Member {
    @Override
    public String address() {
        return NetUtil.toSocketAddressString(session.client().remote());
    }

    @Override
    public String language() {
        return settings.language();
    }

    /**
     * Returns the broker's version, because gRPC client releases have no remoting version number.
     */
    @Override
    public int version() {
        return Frames.VERSION;
    }

    @Override
    public long seenMillis() {
        return session.seenMillis();
    }

    @Override
    public Fields data() {
        return settings.type() == ClientType.PRODUCER
                ? Fields.NONE
                : new Fields(
                        Map.of(
                                "consumeType",
                                settings.type() == ClientType.PUSH_CONSUMER
                                        ? "CONSUME_PASSIVELY"
                                        : "CONSUME_ACTIVELY",
                                "consumeFromWhere",
                                "CONSUME_FROM_LAST_OFFSET"));
    }

    @Override
    public Map<String, Map<String, ?>> subscriptionTable() {
        Map<String, Map<String, ?>> table = new HashMap<>();
        for (ClientSettings.Subscription each : settings.subscriptions()) {
            String topic = session.names().topic(each.topic());
            Requests.FilterExpression filter = each.filter();
            String expression = filter.expression().isBlank() ? "*" : filter.expression();
            table.put(
                    topic,
                    JsonWriter.object(
                            "topic",
                            topic,
                            "expressionType",
                            filter.sql() ? "SQL92" : "TAG",
                            "subString",
                            expression,
                            "tagsSet",
                            filter.sql() ? List.of() : tags(expression),
                            "subVersion",
                            0));
        }
        return table;
    }

    private static List<String> tags(String expression) {
        return expression.equals("*")
                ? List.of()
                : Arrays.stream(expression.split("\\|\\|"))
                        .map(String::strip)
                        .filter(tag -> !tag.isEmpty())
                        .toList();
    }

    @Override
    public CompletionStage<String> stackTraces() {
        return session.stackTraces();
    }
}
