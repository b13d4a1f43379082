// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.handler;

import io.mortise.protocol.rocketmq.codec.Fields;
import io.mortise.protocol.rocketmq.codec.ResponseCode;
import io.mortise.protocol.rocketmq.core.GroupId;
import io.mortise.protocol.rocketmq.core.Services;
import io.mortise.protocol.rocketmq.core.Subscription;
import io.mortise.protocol.rocketmq.mapping.Filter;
import io.mortise.protocol.rocketmq.session.Member;
import io.mortise.protocol.rocketmq.session.Rejection;
import io.mortise.protocol.rocketmq.session.Request;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.security.Operation;

import org.jspecify.annotations.Nullable;

/** Validates a pull request, applies the offset commit that it carries, and starts the pull. */
final class PullHandler {
    private static final int COMMITS = 1;
    private static final int SUSPENDS = 1 << 1;
    private static final int HAS_SUBSCRIPTION = 1 << 2;
    private static final long MAX_WAIT_MILLIS = 60_000;
    private static final int MAX_MESSAGES = 4096;

    /**
     * The maximum size of a pull response, as in RocketMQ. The first message is included regardless
     * of its size.
     */
    private static final int MAX_BYTES = 256 << 10;

    private final Remoting remoting;
    private final Services services;

    PullHandler(Remoting remoting) {
        this.remoting = remoting;
        this.services = remoting.services();
    }

    void pull(Request request) {
        Fields fields = request.fields();
        GroupId group = services.groups().admit(request.caller(), fields.text("consumerGroup"));
        Member member = remoting.clients().consumer(group, request.connection());
        if (!services.groups().requireConsuming(group).consumeBroadcastEnable()
                && member != null
                && member.broadcasting()) {
            throw new RefusedException(
                    Reason.NOT_AUTHORIZED,
                    "consumeBroadcastEnable of group '" + group.name() + "' is false");
        }
        Partition partition = remoting.partition(request, Operation.READ);
        int flags = fields.integer("sysFlag");
        Filter filter =
                (flags & HAS_SUBSCRIPTION) == 0
                        ? subscribed(fields, group, member)
                        : brought(request, partition);
        services.warnings().checkFilter(group, filter);
        // A full heap must not fail the pull. The client also commits offsets in separate requests.
        if ((flags & COMMITS) != 0
                && remoting.services().offsets().hasRoom(group, partition.topic())) {
            remoting.resets()
                    .commit(
                            group,
                            partition.topic(),
                            partition.index(),
                            fields.number("commitOffset"));
        }
        var wanted =
                new Pull.Wanted(
                        group,
                        fields.text("topic"),
                        filter,
                        Math.clamp(fields.number("maxMsgNums"), 1, MAX_MESSAGES),
                        Math.clamp(fields.number("maxMsgBytes", MAX_BYTES), 1, MAX_BYTES),
                        (flags & SUSPENDS) == 0
                                ? 0
                                : Math.clamp(
                                        fields.number("suspendTimeoutMillis", 0),
                                        0,
                                        MAX_WAIT_MILLIS));
        long offset = fields.number("queueOffset");
        if (member != null && member.broadcasting()) {
            // A 4.x broadcasting consumer responds to PULL_OFFSET_MOVED by requesting the same
            // offset again.
            offset = Math.max(offset, partition.logStartOffset());
        }
        request.forgetCommand();
        new Pull(remoting, request, partition, wanted, offset).start();
    }

    private Filter brought(Request request, Partition partition) {
        try {
            return request.connection()
                    .readers()
                    .of(partition)
                    .filter(
                            request.fields().text("expressionType", "TAG"),
                            request.fields().text("subscription", "*"),
                            services.records());
        } catch (RefusedException wrong) {
            throw new Rejection(ResponseCode.SUBSCRIPTION_PARSE_FAILED, wrong.refusal().message());
        }
    }

    /**
     * Returns the filter of the consumer's own subscription, so that members with different
     * subscriptions do not affect each other.
     */
    private Filter subscribed(Fields fields, GroupId group, @Nullable Member member) {
        String topic = fields.text("topic");
        Subscription known =
                member == null
                        ? remoting.clients().subscription(group, topic)
                        : member.subscriptions().get(topic);
        if (known != null && known.version() >= fields.number("subVersion", 0)) {
            return known.filter();
        } else if (!fields.text("expressionType", "TAG").equals("SQL92")) {
            // Clients also filter by tag, so the pull need not wait for a heartbeat.
            return Filter.ALL;
        }
        throw new Rejection(
                ResponseCode.SUBSCRIPTION_NOT_EXIST,
                "the consumer's subscription is not known until its next heartbeat");
    }
}
