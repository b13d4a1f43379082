// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.protocol.rocketmq.grpc.transport.Call;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.protocol.Connection;
import io.mortise.spi.security.Admission;
import io.mortise.spi.security.CertificateLogin;
import io.mortise.spi.security.Credentials;
import io.mortise.spi.security.Security;
import io.mortise.spi.security.SigningKey;
import io.netty.util.AsciiString;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Authenticates each call of one gRPC connection by the signature in its headers. A call without a
 * signature is anonymous, unless the client logs in by certificate. Calls are admitted in arrival
 * order. Confined to the connection's event loop.
 */
final class GrpcAuthenticator {
    private static final AsciiString AUTHORIZATION = AsciiString.cached("authorization");
    private static final AsciiString DATE_TIME = AsciiString.cached("x-mq-date-time");
    private static final Pattern SIGNED =
            Pattern.compile(
                    "MQv2-HMAC-SHA1 +Credential=([^,/]++)[^,]*+, *+SignedHeaders=[^,]*+,"
                            + " *+Signature=(\\p{XDigit}{40})");

    /**
     * Matches a signature without an access key, which the Python and Go clients send when they
     * have no credentials.
     */
    private static final Pattern NO_ACCESS_KEY = Pattern.compile("MQv2-HMAC-SHA1 +Credential=[,/]");

    private record Waiting(Call call, Security.AuthenticationCallback callback) {}

    private final Security security;
    private final Connection connection;
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
    private boolean asking;

    // The cached result and credentials of the last authenticated call.
    private @Nullable Admission admission;
    private String authorization = "";
    private String dateTime = "";
    private String accessKey = "";
    private SigningKey key = (_, _) -> false;

    GrpcAuthenticator(Security security, Connection connection) {
        this.security = security;
        this.connection = connection;
    }

    /**
     * Authenticates a call and invokes {@code callback} on the event loop, possibly immediately.
     * The callback is not invoked if the call ends before its turn.
     */
    void admit(Call call, Security.AuthenticationCallback callback) {
        waiting.removeIf(each -> each.call.ended());
        waiting.add(new Waiting(call, callback));
        processWaiting();
    }

    /** Clears the cached result, so that the next call is authenticated again. */
    void forget() {
        admission = null;
        accessKey = "";
    }

    private void processWaiting() {
        while (!asking && !waiting.isEmpty()) {
            Waiting next = waiting.remove();
            if (!next.call.ended()) {
                authenticate(
                        next.call.header(AUTHORIZATION),
                        next.call.header(DATE_TIME),
                        next.callback);
            }
        }
    }

    private void authenticate(
            String header, String time, Security.AuthenticationCallback callback) {
        String shown = header.isEmpty() || NO_ACCESS_KEY.matcher(header).lookingAt() ? "" : header;
        if (admission != null
                && shown.equals(authorization)
                && (shown.isEmpty() || time.equals(dateTime))) {
            callback.completed(admission, null);
            return;
        }
        Matcher signed = SIGNED.matcher(shown);
        if (!shown.isEmpty() && !signed.matches()) {
            callback.completed(
                    null,
                    new Refusal(
                            Reason.BAD_CREDENTIALS,
                            "the authorization header is not a valid MQv2-HMAC-SHA1 signature"));
            return;
        }
        String user = shown.isEmpty() ? "" : signed.group(1);
        Security.AuthenticationCallback judged =
                (admitted, refusal) -> {
                    if (admitted != null) {
                        admission = admitted;
                        authorization = shown;
                        dateTime = time;
                        accessKey = user;
                    }
                    callback.completed(admitted, refusal);
                };
        if (shown.isEmpty()) {
            authenticateUnsigned(later(judged));
            return;
        }
        byte[] signature = HexFormat.of().parseHex(signed.group(2));
        byte[] text = time.getBytes(UTF_8);
        if (user.equals(accessKey) && key.verifies(signature, ByteBuffer.wrap(text))) {
            judged.completed(admission, null);
        } else {
            security.verify(
                    credentials(user),
                    signature,
                    text,
                    connection.channel().eventLoop(),
                    later(judged));
        }
    }

    private void authenticateUnsigned(Security.AuthenticationCallback callback) {
        CertificateLogin login = connection.certificateLogin();
        if (login == null) {
            security.authenticate(credentials(null), connection.channel().eventLoop(), callback);
        } else {
            security.identify(login, credentials(null), connection.channel().eventLoop(), callback);
        }
    }

    /** Wraps a callback so that other calls wait until the kernel has responded. */
    private Security.AuthenticationCallback later(Security.AuthenticationCallback callback) {
        asking = true;
        return (admitted, refusal) -> {
            asking = false;
            if (admitted != null) {
                key = security.signingKey(admitted.principal());
            }
            callback.completed(admitted, refusal);
            processWaiting();
        };
    }

    private Credentials credentials(@Nullable String user) {
        return new Credentials(user, null, "", "rocketmq", connection.remote());
    }
}
