// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.grpc;

import io.mortise.protocol.rocketmq.core.Caller;
import io.mortise.protocol.rocketmq.grpc.transport.Call;
import io.mortise.protocol.rocketmq.grpc.wire.Responses;
import io.mortise.protocol.rocketmq.grpc.wire.Status;
import io.netty.util.concurrent.EventExecutor;

import java.util.concurrent.CompletionStage;

/**
 * One request message of an authenticated call. Confined to the call's event loop.
 *
 * @param session the client's session on this connection
 */
@SuppressWarnings("ArrayRecordComponent") // instances are never compared
record Request(Call call, byte[] bytes, ClientSession session) {
    Caller caller() {
        return session.caller();
    }

    EventExecutor loop() {
        return session.loop();
    }

    void answer(byte[] response) {
        call.send(response);
        call.finish();
    }

    void answer(Status status) {
        answer(Responses.status(status));
    }

    /**
     * Responds with the stage's result, or with the status of its failure. The stage may complete
     * on any thread.
     */
    void answer(CompletionStage<byte[]> response) {
        response.whenComplete(
                (done, failure) -> {
                    byte[] answer =
                            failure == null
                                    ? done
                                    : Responses.status(StatusException.statusOf(failure));
                    if (loop().inEventLoop()) {
                        answer(answer);
                    } else {
                        loop().execute(() -> answer(answer));
                    }
                });
    }
}
