// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.sasl;

import io.mortise.connections.sasl.SaslClient;
import io.mortise.connections.sasl.SaslExchange;
import io.mortise.connections.sasl.SaslText;
import io.mortise.spi.Refusal;
import io.mortise.spi.security.Admission;
import io.mortise.spi.security.ClientOrigin;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The OAUTHBEARER mechanism (RFC 7628), in which the client sends one message with a token.
 * Extensions (KIP-342) are ignored. An invalid token fails immediately, without the RFC's error
 * challenge, which some clients mistake for success.
 */
record BearerExchange(SaslClient client, ClientOrigin origin) implements SaslExchange {
    private static final Pattern HEADER = Pattern.compile("[ny],(?:a=([^,]*))?,");
    private static final Pattern AUTH = Pattern.compile("auth=(?i:Bearer) +(\\S+)");

    /**
     * The refusal for unsigned tokens, which end with a dot. Clients create them unless a token
     * source is configured.
     */
    private static final Refusal UNSIGNED =
            SaslText.refusal("the token is not a signed JSON Web Token");

    @Override
    public void respond(byte[] message, Next next) {
        List<String> fields = List.of(SaslText.of(message).split("\u0001", -1));
        Matcher header = HEADER.matcher(fields.getFirst());
        Matcher auth =
                fields.stream()
                        .map(AUTH::matcher)
                        .filter(Matcher::matches)
                        .findFirst()
                        .orElse(null);
        if (!header.matches() || auth == null) {
            next.refused(SaslText.malformed("the OAUTHBEARER message"));
            return;
        }
        String actsFor = SaslText.name(Objects.requireNonNullElse(header.group(1), ""));
        String token = auth.group(1);
        client.authenticate(
                null,
                token.getBytes(StandardCharsets.UTF_8),
                origin,
                (admission, refusal) -> {
                    if (admission == null) {
                        next.refused(
                                token.endsWith(".") ? UNSIGNED : Objects.requireNonNull(refusal));
                    } else {
                        conclude(admission, actsFor, next);
                    }
                });
    }

    /**
     * Completes the login. The kernel admits unrecognized credentials as anonymous, which is not
     * acceptable for a token.
     */
    private static void conclude(Admission admission, String actsFor, Next next) {
        if (admission.principal().anonymous()) {
            next.refused(UNSIGNED);
        } else if (!actsFor.isEmpty() && !actsFor.equals(admission.principal().name())) {
            next.refused(
                    SaslText.refusal("the authorization id does not match the token's principal"));
        } else {
            next.accepted(admission, new byte[0]);
        }
    }
}
