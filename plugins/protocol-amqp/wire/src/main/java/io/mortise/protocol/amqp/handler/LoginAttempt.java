// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.handler;

import static java.util.Objects.requireNonNull;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.LongString;
import io.mortise.protocol.amqp.session.AmqpConnection;
import io.mortise.protocol.amqp.session.AmqpConnection.State;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.security.Admission;
import io.mortise.spi.security.CertificateLogin;
import io.mortise.spi.security.Credentials;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.Security;

import org.jspecify.annotations.Nullable;

import java.security.cert.X509Certificate;
import java.util.function.Consumer;

import javax.security.auth.x500.X500Principal;

/**
 * Authenticates one client with the SASL mechanism that it has chosen. Confined to the connection's
 * event loop.
 */
public final class LoginAttempt {
    private final Security security;
    private final AmqpConnection connection;
    private final Consumer<@Nullable Refusal> callback;

    /**
     * Creates an attempt for a connection that is authenticating.
     *
     * @param callback called with the refusal, or with null after a success; not called if the
     *     connection closes first
     */
    public LoginAttempt(
            Security security, AmqpConnection connection, Consumer<@Nullable Refusal> callback) {
        this.security = security;
        this.connection = connection;
        this.callback = callback;
    }

    /** Verifies the client's SASL response. No frame is read until the result is known. */
    public void start(LongString response) {
        if (connection.mechanism().equals(Login.EXTERNAL) && connection.isEncrypted()) {
            external();
            return;
        }
        Login login;
        try {
            login = Login.of(connection.mechanism(), response);
        } catch (AmqpException e) {
            refuse(new Refusal(Reason.BAD_CREDENTIALS, e.replyText()));
            return;
        }
        Principal forwarded = connection.connection().forwardedPrincipal();
        if (forwarded != null) {
            onResult(login, new Admission(forwarded, Admission.UNLIMITED), null);
            return;
        }
        security.authenticate(
                credentials(connection, login),
                connection.connection().origin(),
                () -> !connection.isConnected(),
                connection.loop().executor(),
                pauseUntilResult(login));
    }

    /**
     * Authenticates a client by its certificate, like RabbitMQ's rabbitmq_auth_mechanism_ssl.
     * Unless the listener has {@code tls.login}, the user name is the subject in RFC 4514 format.
     */
    private void external() {
        X509Certificate certificate = connection.certificate();
        if (certificate == null) {
            refuse(
                    new Refusal(
                            Reason.BAD_CREDENTIALS,
                            "connection peer presented no TLS (x.509) certificate"));
            return;
        }
        String name = certificate.getSubjectX500Principal().getName(X500Principal.RFC2253);
        Security.AuthenticationCallback result = pauseUntilResult(new Login(name, null));
        CertificateLogin login = connection.connection().certificateLogin();
        if (login == null) {
            security.identify(name, connection.loop().executor(), result);
        } else {
            security.identify(
                    login,
                    credentials(connection, Login.NONE),
                    connection.loop().executor(),
                    result);
        }
    }

    private Security.AuthenticationCallback pauseUntilResult(Login login) {
        connection.pause(AmqpConnection.WORKING);
        return (admission, refusal) -> connection.resume(() -> onResult(login, admission, refusal));
    }

    private void onResult(Login login, @Nullable Admission admission, @Nullable Refusal refusal) {
        if (connection.state() != State.AUTHENTICATING) {
            return; // closed in the meantime
        }
        if (admission != null) {
            connection.authenticated(name(login, admission.principal()), admission);
            callback.accept(null);
        } else if (login.isGuest() && isLoopback(connection)) {
            // The guest login failed. Treat default credentials as anonymous, if that is allowed.
            security.authenticate(
                    credentials(connection, Login.NONE),
                    connection.loop().executor(),
                    pauseUntilResult(new Login(Login.GUEST, null)));
        } else {
            refuse(requireNonNull(refusal));
        }
    }

    private void refuse(Refusal refusal) {
        connection.closing("login refused: " + refusal);
        connection.loop().counters().refusedLogins().add(1);
        callback.accept(refusal);
    }

    static Credentials credentials(AmqpConnection connection, Login login) {
        return new Credentials(login.userName(), login.password(), "", "amqp", connection.remote());
    }

    /**
     * Returns the user name of a login. The principal's name applies whatever name was presented,
     * for example with a token; only an anonymous client that presented {@code guest} keeps that
     * name.
     */
    private static String name(Login login, Principal principal) {
        return principal.anonymous() && Login.GUEST.equals(login.userName())
                ? Login.GUEST
                : principal.name();
    }

    private static boolean isLoopback(AmqpConnection connection) {
        return connection.remote().getAddress() != null
                && connection.remote().getAddress().isLoopbackAddress();
    }
}
