// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.ReplyCode;
import io.mortise.spi.Refusal;
import io.mortise.spi.runtime.MemoryBudget;

import org.jspecify.annotations.Nullable;

/**
 * Decides whether a virtual host may have one more queue, exchange, binding or policy. A refusal
 * closes only the channel, so the connection's consumers keep working. Declarations that run at the
 * same moment may exceed a limit by their number. Any thread.
 */
final class HostLimits {
    private final String virtualHost;
    private final MemoryBudget memory;

    /** The kinds of objects whose number is limited. */
    enum Kind {
        QUEUE("queue", "queues", 1_000_000),
        EXCHANGE("exchange", "exchanges", 100_000),
        BINDING("binding to", "bindings", 2_000_000),

        /** A queue's filters are stored in one record. */
        BINDING_OF_QUEUE("binding to", "bindings to one queue", 50_000),
        POLICY("policy", "policies", 10_000);

        private final String singular;
        private final String plural;
        private final int limit;

        Kind(String singular, String plural, int limit) {
            this.singular = singular;
            this.plural = plural;
            this.limit = limit;
        }
    }

    HostLimits(String virtualHost, MemoryBudget memory) {
        this.virtualHost = virtualHost;
        this.memory = memory;
    }

    /**
     * Returns why something new is refused, or null if it is admitted.
     *
     * @param count how many of its kind exist
     */
    @Nullable AmqpException refusal(Kind kind, String name, int count) {
        String what = kind.singular + " '" + name + "'";
        if (count >= kind.limit) {
            return new AmqpException(
                    ReplyCode.PRECONDITION_FAILED,
                    "cannot add %s: vhost '%s' has reached the limit of %s %s; delete unused ones"
                            .formatted(what, virtualHost, kind.limit, kind.plural));
        }
        Refusal refusal = memory.admit(what);
        return refusal == null
                ? null
                : new AmqpException(ReplyCode.PRECONDITION_FAILED, refusal.message());
    }
}
