// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.stream;

import io.mortise.kernel.runtime.Stages;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletionStage;

/** Answers one request, unless its sender expects no response. */
public interface Reply {
    void send(Body response);

    void refuse(Refusal refusal);

    /** Sends a refusal, or an empty response for null. */
    default void complete(@Nullable Refusal refusal) {
        if (refusal == null) {
            send(Encoded.EMPTY);
        } else {
            refuse(refusal);
        }
    }

    /** Sends the result of a stage when it has completed. */
    default void sendWhenDone(CompletionStage<? extends Body> result) {
        var _ =
                result.whenComplete(
                        (body, failure) -> {
                            Throwable cause = failure == null ? null : Stages.cause(failure);
                            if (cause == null) {
                                send(body);
                            } else if (cause instanceof RefusedException refused) {
                                refuse(refused.refusal());
                            } else {
                                refuse(new Refusal(Reason.INTERNAL_ERROR, cause.toString()));
                            }
                        });
    }
}
