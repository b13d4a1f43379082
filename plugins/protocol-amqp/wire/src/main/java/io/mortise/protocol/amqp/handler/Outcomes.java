// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.handler;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.ReplyCode;
import io.mortise.protocol.amqp.codec.method.BasicPublish;
import io.mortise.protocol.amqp.mapping.Refusals;
import io.mortise.protocol.amqp.session.ClientChannel;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.Remedy;
import io.mortise.spi.broker.PublishCallback;

import org.jspecify.annotations.Nullable;

/**
 * A pool of publish callbacks, which are reused to avoid an allocation per publish. Confined to one
 * event loop.
 */
final class Outcomes {
    private static final int MAX_KEPT = 4096;

    private @Nullable Outcome free;
    private int kept;

    /**
     * Returns a callback for one message.
     *
     * @param number its confirm sequence number, or 0 if it is not confirmed
     * @param parts the number of appends
     */
    Outcome of(ClientChannel channel, BasicPublish method, long number, int parts) {
        Outcome outcome = free;
        if (outcome == null) {
            outcome = new Outcome(this);
        } else {
            free = outcome.next;
            kept--;
        }
        outcome.begin(channel, method, number, parts);
        return outcome;
    }

    private void giveBack(Outcome outcome) {
        if (kept < MAX_KEPT) {
            outcome.next = free;
            free = outcome;
            kept++;
        }
    }

    /** The callback of one message, which completes when all its appends have completed. */
    static final class Outcome implements PublishCallback {
        private final Outcomes owner;
        private @Nullable Outcome next;
        private @Nullable ClientChannel channel;
        private @Nullable BasicPublish method;
        private long number;
        private int missing;
        private @Nullable Refusal refusal;

        private Outcome(Outcomes owner) {
            this.owner = owner;
        }

        private void begin(ClientChannel from, BasicPublish publish, long confirmed, int parts) {
            next = null;
            channel = from;
            method = publish;
            number = confirmed;
            missing = parts;
            refusal = null;
            from.connection().underWay().begin();
        }

        @Override
        public void completed(@Nullable Refusal why) {
            if (why != null) {
                refusal = why;
            }
            if (--missing > 0) {
                return;
            }
            ClientChannel told = channel;
            BasicPublish publish = method;
            Refusal refused = refusal;
            long confirmed = number;
            channel = null;
            method = null;
            owner.giveBack(this);
            if (told == null) {
                return;
            }
            if (refused != null) {
                told.connection().connection().meter().refused(refused);
            }
            if (told.isOpen()) {
                tell(told, publish, confirmed, refused);
            }
            told.connection().underWay().end();
        }

        /**
         * Reports the result: an invalid request as an AMQP error, any other refusal as basic.nack.
         * A channel without confirms is closed at a quota, since its client would not notice
         * otherwise.
         */
        private static void tell(
                ClientChannel channel,
                @Nullable BasicPublish method,
                long number,
                @Nullable Refusal refusal) {
            if (refusal != null && refusal.remedy() == Remedy.FIX_REQUEST) {
                AmqpException error = Refusals.error(refusal);
                Steps.fail(channel, method, error);
            } else if (number > 0) {
                channel.confirms().complete(number, refusal == null);
            } else if (refusal != null
                    && refusal.reason() == Reason.QUOTA_EXCEEDED
                    && !channel.confirms().isSelected()) {
                Steps.fail(
                        channel,
                        method,
                        new AmqpException(ReplyCode.PRECONDITION_FAILED, refusal.message()));
            }
        }
    }
}
