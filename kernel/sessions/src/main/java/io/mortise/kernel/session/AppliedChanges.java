// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.session.SessionFrames.Numbered;
import io.mortise.kernel.stream.Body;
import io.mortise.kernel.stream.Encoded;
import io.mortise.kernel.stream.Reply;
import io.mortise.spi.Refusal;

import org.jspecify.annotations.Nullable;

import java.util.TreeMap;

/**
 * Recognizes the changes of a lent session that its node repeats after a broken stream. Confined to
 * the session's event loop.
 *
 * <p>The node sends and repeats its changes in the order of their numbers, so a number that is not
 * above the highest has been applied. Most changes succeed with an empty response. Only the others
 * are remembered, until the node reports that it has their responses.
 */
final class AppliedChanges {
    private final TreeMap<Long, Outcome> outcomes = new TreeMap<>();
    private long highest;

    /**
     * Returns the reply with which to apply a new change. For a repeated one it returns null, and
     * answers with the outcome of the first.
     */
    @Nullable Reply admit(Numbered request, Reply reply) {
        forgetBelow(request.answeredBelow());
        if (request.number() > highest) {
            highest = request.number();
            var outcome = new Outcome(highest, reply);
            outcomes.put(highest, outcome);
            return outcome;
        }
        Outcome first = outcomes.get(request.number());
        if (first == null) {
            reply.complete(null);
        } else {
            first.redirect(reply);
        }
        return null;
    }

    void forgetBelow(long number) {
        while (!outcomes.isEmpty() && outcomes.firstKey() < number) {
            outcomes.pollFirstEntry();
        }
    }

    private final class Outcome implements Reply {
        private final long number;

        /** Null once the change has completed. */
        private @Nullable Reply waiting;

        private Body response = Encoded.EMPTY;
        private @Nullable Refusal refusal;

        Outcome(long number, Reply waiting) {
            this.number = number;
            this.waiting = waiting;
        }

        void redirect(Reply reply) {
            if (waiting != null) {
                waiting = reply;
            } else {
                answer(reply);
            }
        }

        private void answer(Reply reply) {
            if (refusal == null) {
                reply.send(response);
            } else {
                reply.refuse(refusal);
            }
        }

        @Override
        public void send(Body body) {
            response = body;
            completed();
        }

        @Override
        public void refuse(Refusal why) {
            refusal = why;
            completed();
        }

        @SuppressWarnings("ReferenceEquality") // Equal bytes would mean the same, but cost more.
        private void completed() {
            answer(requireNonNull(waiting));
            waiting = null;
            if (refusal == null && response == Encoded.EMPTY) {
                outcomes.remove(number);
            }
        }
    }
}
