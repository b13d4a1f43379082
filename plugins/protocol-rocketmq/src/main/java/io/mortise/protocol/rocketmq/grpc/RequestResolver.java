// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.grpc;

import io.mortise.protocol.rocketmq.core.GroupId;
import io.mortise.protocol.rocketmq.core.Services;
import io.mortise.protocol.rocketmq.grpc.wire.Code;
import io.mortise.protocol.rocketmq.grpc.wire.Requests;
import io.mortise.protocol.rocketmq.grpc.wire.Resource;
import io.mortise.protocol.rocketmq.mapping.Filter;
import io.mortise.protocol.rocketmq.pop.Poll;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.security.Operation;

/**
 * Resolves the groups, topics and filters in consumer requests. Throws if they are invalid or not
 * authorized. Thread-safe.
 */
record RequestResolver(Services services) {
    /** Responses are sent this long before a call's deadline. */
    private static final long MARGIN_MILLIS = 500;

    GroupId group(Request request, Resource group) {
        try {
            return services.groups()
                    .admit(request.caller(), request.session().names().group(group));
        } catch (RefusedException refused) {
            throw recoded(refused, Code.ILLEGAL_CONSUMER_GROUP);
        }
    }

    Topic readable(Request request, Resource topic) {
        return services.catalog()
                .require(request.caller(), Operation.READ, request.session().names().topic(topic));
    }

    Filter filter(Requests.FilterExpression filter) {
        try {
            return Filter.of(
                    filter.sql() ? "SQL92" : "TAG", filter.expression(), services.records());
        } catch (RefusedException refused) {
            throw recoded(refused, Code.ILLEGAL_FILTER_EXPRESSION);
        }
    }

    /**
     * Returns how long a request may wait for messages. {@code askedMillis} is -1 if the request
     * has no polling timeout.
     */
    static long waitMillis(Request request, long askedMillis) {
        StatusException.require(
                askedMillis >= -1, Code.ILLEGAL_POLLING_TIME, "long_polling_timeout is negative");
        StatusException.require(
                !request.session().client().congested(),
                Code.TOO_MANY_REQUESTS,
                "the client has too many unread responses; retry after reading them");
        long left = request.call().timeoutMillis() - MARGIN_MILLIS;
        return Math.clamp(
                askedMillis < 0 ? left : Math.min(askedMillis, left), 0, Poll.MAX_WAIT_MILLIS);
    }

    private static RuntimeException recoded(RefusedException refused, Code invalid) {
        Refusal refusal = refused.refusal();
        return refusal.reason() == Reason.INVALID_REQUEST
                ? new StatusException(invalid, refusal.message())
                : refused;
    }
}
