// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.session.KafkaConnection;
import io.mortise.protocol.kafka.session.Request;
import io.mortise.protocol.kafka.session.RequestHandler;
import io.mortise.spi.Refusal;

import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Handles SaslAuthenticate, which carries one message of the selected mechanism. A refused client
 * receives the error and is then disconnected.
 */
public final class SaslAuthenticateHandler implements RequestHandler<SaslAuthenticateRequestData> {
    @Override
    public void handle(Request<SaslAuthenticateRequestData> request) {
        KafkaConnection connection = request.connection();
        if (!connection.identity().mechanismChosen()) {
            request.respond(
                    answer(Errors.ILLEGAL_SASL_STATE, "SaslAuthenticate without SaslHandshake"));
            return;
        }
        connection
                .identity()
                .authenticate(
                        connection,
                        request.message().authBytes(),
                        (bytes, refusal) -> answer(request, bytes, refusal));
    }

    private static void answer(
            Request<SaslAuthenticateRequestData> request, byte[] bytes, @Nullable Refusal refusal) {
        if (refusal == null) {
            request.respond(
                    new SaslAuthenticateResponseData()
                            .setAuthBytes(bytes)
                            .setSessionLifetimeMs(request.connection().identity().lifeMillis()));
            return;
        }
        request.respond(answer(Errors.SASL_AUTHENTICATION_FAILED, refusal.message()));
        request.connection().loop().execute(() -> request.connection().fail(refusal.message()));
    }

    private static SaslAuthenticateResponseData answer(Errors error, String message) {
        return new SaslAuthenticateResponseData()
                .setErrorCode(error.code())
                .setErrorMessage(message);
    }
}
