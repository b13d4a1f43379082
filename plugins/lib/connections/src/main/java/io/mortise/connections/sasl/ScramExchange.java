// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connections.sasl;

import io.mortise.spi.Refusal;
import io.mortise.spi.security.Credentials;
import io.mortise.spi.security.ScramLogin;
import io.mortise.spi.security.ScramMechanism;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Objects;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The SCRAM mechanism (RFC 5802, section 7) without channel binding, as in Kafka. The client sends
 * two messages.
 */
public final class ScramExchange implements SaslExchange {
    private static final int NONCE_BYTES = 24;
    private static final Pattern FIRST =
            Pattern.compile(
                    "(?<header>[ny],(?:a=(?<actsFor>[^,]*))?,)"
                            + "(?<bare>n=(?<name>[^,]+),r=(?<nonce>[^,]+)(?<extensions>,.*)?)");
    private static final Pattern FINAL =
            Pattern.compile("c=(?<header>[^,]+),r=(?<nonce>[^,]+)(?:,.*)?");
    private static final String PROOF = ",p=";

    /**
     * The state after the client's first message.
     *
     * @param header the client's GS2 header, in base64
     * @param nonce the client's nonce followed by the server's
     * @param said the first messages of client and server, which begin the AuthMessage
     */
    private record Begun(
            ScramLogin login, String header, String clientNonce, String nonce, String said) {
        /**
         * Returns true if the nonce is valid. Also accepts the form of librdkafka before 2.6.1,
         * which prepends the client nonce again.
         */
        boolean isNonce(String shown) {
            return shown.equals(nonce) || shown.equals(clientNonce + nonce);
        }
    }

    private final SaslClient client;
    private final ScramMechanism mechanism;
    private final RandomGenerator random;
    private @Nullable Begun begun;

    /**
     * Creates an exchange.
     *
     * @param random generates nonces, so it must be cryptographically secure
     */
    public ScramExchange(SaslClient client, ScramMechanism mechanism, RandomGenerator random) {
        this.client = client;
        this.mechanism = mechanism;
        this.random = random;
    }

    @Override
    public void respond(byte[] message, Next next) {
        if (begun == null) {
            first(FIRST.matcher(SaslText.of(message)), next);
        } else {
            last(begun, SaslText.of(message), next);
        }
    }

    private void first(Matcher message, Next next) {
        Refusal fault = fault(message);
        if (fault != null) {
            next.refused(fault);
            return;
        }
        Credentials claimed = client.credentials(SaslText.name(message.group("name")), null);
        ScramLogin login = client.security().scram(claimed, mechanism);
        if (login == null) {
            next.refused(SaslText.refusal(mechanism.saslName() + " is no longer offered"));
            return;
        }
        byte[] own = new byte[NONCE_BYTES];
        random.nextBytes(own);
        String nonce = message.group("nonce") + HexFormat.of().formatHex(own);
        String answer = "r=" + nonce + ",s=" + base64(login.salt()) + ",i=" + login.iterations();
        begun =
                new Begun(
                        login,
                        base64(bytes(message.group("header"))),
                        message.group("nonce"),
                        nonce,
                        message.group("bare") + "," + answer);
        next.challenge(bytes(answer));
    }

    private @Nullable Refusal fault(Matcher first) {
        if (!first.matches()) {
            return SaslText.malformed("the first message of " + mechanism.saslName());
        }
        String actsFor = Objects.requireNonNullElse(first.group("actsFor"), "");
        if (!actsFor.isEmpty() && !actsFor.equals(first.group("name"))) {
            return SaslText.refusal("the authorization id does not match the user name");
        }
        return Objects.requireNonNullElse(first.group("extensions"), "").contains(",tokenauth=true")
                ? SaslText.refusal("delegation tokens are not supported")
                : null;
    }

    private void last(Begun begun, String message, Next next) {
        int at = message.lastIndexOf(PROOF);
        Matcher fields = FINAL.matcher(message.substring(0, Math.max(0, at)));
        byte[] proof = at < 0 ? null : decode(message.substring(at + PROOF.length()));
        if (proof == null || !fields.matches()) {
            next.refused(SaslText.malformed("the final message of " + mechanism.saslName()));
        } else if (!begun.isNonce(fields.group("nonce"))
                || !begun.header().equals(fields.group("header"))) {
            next.refused(
                    SaslText.refusal("the SCRAM nonce or header does not match the first message"));
        } else {
            verify(begun.login(), bytes(begun.said() + "," + fields.group()), proof, next);
        }
    }

    private void verify(ScramLogin login, byte[] authMessage, byte[] proof, Next next) {
        login.verify(
                authMessage,
                proof,
                client.loop(),
                (admission, refusal) -> {
                    if (admission == null) {
                        next.refused(Objects.requireNonNull(refusal));
                    } else {
                        next.accepted(admission, bytes("v=" + base64(login.serverSignature())));
                    }
                });
    }

    private static byte @Nullable [] decode(String base64) {
        try {
            return Base64.getDecoder().decode(base64);
        } catch (IllegalArgumentException _) {
            return null;
        }
    }

    private static String base64(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
