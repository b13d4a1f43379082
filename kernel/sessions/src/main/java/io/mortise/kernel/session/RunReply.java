// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.session.SessionFrames.Outcomes;
import io.mortise.kernel.session.SessionFrames.PublishRun;
import io.mortise.kernel.stream.Reply;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.PublishCallback;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;

/**
 * Answers a {@link PublishRun} when all its messages have an outcome. Confined to the session's
 * event loop.
 */
final class RunReply {
    private final @Nullable Refusal[] refusals;
    private final Reply reply;
    private int pending;
    private boolean refused;

    RunReply(int messages, Reply reply) {
        this.refusals = new @Nullable Refusal[messages];
        this.reply = reply;
        this.pending = messages;
    }

    /** Returns the callback of the message with an index. */
    PublishCallback callback(int index) {
        return refusal -> completed(index, refusal);
    }

    private void completed(int index, @Nullable Refusal refusal) {
        refusals[index] = refusal;
        refused |= refusal != null;
        if (--pending > 0) {
            return;
        }
        if (refused) {
            reply.send(new Outcomes(Arrays.<@Nullable Refusal>asList(refusals)));
        } else {
            reply.complete(null);
        }
    }
}
