// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.session.Identity;
import io.mortise.protocol.kafka.session.Request;
import io.mortise.protocol.kafka.session.RequestHandler;

import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles SaslHandshake, which selects a mechanism. After version 0, SASL messages are sent without
 * a header (KIP-43); after version 1, as SaslAuthenticate requests (KIP-152).
 */
public final class SaslHandshakeHandler implements RequestHandler<SaslHandshakeRequestData> {
    @Override
    public void handle(Request<SaslHandshakeRequestData> request) {
        Identity client = request.connection().identity();
        boolean known =
                client.chooseMechanism(
                        request.connection(),
                        request.message().mechanism(),
                        request.version() == 0);
        Errors error = known ? Errors.NONE : Errors.UNSUPPORTED_SASL_MECHANISM;
        request.respond(
                new SaslHandshakeResponseData()
                        .setErrorCode(error.code())
                        .setMechanisms(client.mechanisms()));
    }
}
