// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.handler;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.codec.FieldValue;
import io.mortise.protocol.amqp.codec.ReplyCode;
import io.mortise.protocol.amqp.codec.method.ConnectionStartOk;
import io.mortise.protocol.amqp.codec.method.ConnectionTune;
import io.mortise.protocol.amqp.codec.method.ConnectionUpdateSecret;
import io.mortise.protocol.amqp.codec.method.ConnectionUpdateSecretOk;
import io.mortise.protocol.amqp.session.AmqpSettings;
import io.mortise.protocol.amqp.session.ClientConnection;
import io.mortise.protocol.amqp.session.ClientConnection.State;
import io.mortise.spi.Refusal;
import io.mortise.spi.security.Admission;
import io.mortise.spi.security.CertificateLogin;
import io.mortise.spi.security.Credentials;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.Security;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.security.cert.X509Certificate;
import java.util.HashSet;
import java.util.Set;

import javax.security.auth.x500.X500Principal;

/** Authenticates clients (connection.start-ok and connection.update-secret). */
final class LoginHandler {
    private static final Logger LOG = LoggerFactory.getLogger(LoginHandler.class);

    private final Security security;
    private final AmqpSettings settings;

    LoginHandler(Security security, AmqpSettings settings) {
        this.security = security;
        this.settings = settings;
    }

    void onStartOk(ClientConnection connection, ConnectionStartOk method) {
        connection.introduced(method.clientProperties(), method.mechanism());
        connection.authenticating(capabilities(method.clientProperties()));
        if (method.mechanism().equals(Login.EXTERNAL) && connection.isEncrypted()) {
            external(connection, method);
            return;
        }
        Login login;
        try {
            login = Login.of(method.mechanism(), method.response());
        } catch (AmqpException e) {
            refuse(connection, method, e.getMessage());
            return;
        }
        authenticate(connection, login, method);
    }

    private static Set<String> capabilities(FieldTable clientProperties) {
        Set<String> capable = new HashSet<>();
        FieldValue value = clientProperties.get("capabilities");
        if (value != null && value.value() instanceof FieldTable capabilities) {
            capabilities
                    .values()
                    .forEach(
                            (name, flag) -> {
                                if (Boolean.TRUE.equals(flag.value())) {
                                    capable.add(name);
                                }
                            });
        }
        return capable;
    }

    private void authenticate(ClientConnection connection, Login login, ConnectionStartOk method) {
        connection.pause(ClientConnection.WORKING);
        security.authenticate(
                credentials(connection, login),
                connection.connection().origin(),
                () -> !connection.isConnected(),
                connection.loop().executor(),
                (admission, refusal) ->
                        connection.resume(
                                () ->
                                        authenticated(
                                                connection, login, method, admission, refusal)));
    }

    static Credentials credentials(ClientConnection connection, Login login) {
        return new Credentials(login.userName(), login.password(), "", "amqp", connection.remote());
    }

    private void authenticated(
            ClientConnection connection,
            Login login,
            ConnectionStartOk method,
            @Nullable Admission admission,
            @Nullable Refusal refusal) {
        if (connection.state() != State.AUTHENTICATING) {
            return; // closed in the meantime
        }
        if (admission != null) {
            connection.authenticated(name(login, admission.principal()), admission);
            connection
                    .frames()
                    .method(
                            0,
                            new ConnectionTune(
                                    settings.maxChannels(),
                                    settings.maxFrameBytes(),
                                    settings.heartbeatSeconds()));
        } else if (login.isGuest() && isLoopback(connection)) {
            // The guest login failed. Treat default credentials as anonymous, if that is allowed.
            anonymous(connection, method);
        } else {
            refuse(connection, method, String.valueOf(refusal));
        }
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

    private void anonymous(ClientConnection connection, ConnectionStartOk method) {
        connection.pause(ClientConnection.WORKING);
        security.authenticate(
                credentials(connection, Login.NONE),
                connection.loop().executor(),
                (admission, refusal) ->
                        connection.resume(
                                () ->
                                        authenticated(
                                                connection,
                                                new Login(Login.GUEST, null),
                                                method,
                                                admission,
                                                refusal)));
    }

    /**
     * Authenticates a client by its certificate, like RabbitMQ's rabbitmq_auth_mechanism_ssl.
     * Unless the listener has {@code tls.login}, the user name is the subject in RFC 4514 format.
     */
    private void external(ClientConnection connection, ConnectionStartOk method) {
        X509Certificate certificate = connection.certificate();
        if (certificate == null) {
            refuse(connection, method, "connection peer presented no TLS (x.509) certificate");
            return;
        }
        String name = certificate.getSubjectX500Principal().getName(X500Principal.RFC2253);
        connection.pause(ClientConnection.WORKING);
        Security.AuthenticationCallback callback =
                (admission, refusal) ->
                        connection.resume(
                                () ->
                                        authenticated(
                                                connection,
                                                new Login(name, null),
                                                method,
                                                admission,
                                                refusal));
        CertificateLogin login = connection.connection().certificateLogin();
        if (login == null) {
            security.identify(name, connection.loop().executor(), callback);
        } else {
            Credentials client = credentials(connection, Login.NONE);
            security.identify(login, client, connection.loop().executor(), callback);
        }
    }

    /**
     * Renews an expiring login, such as a token, with a new secret. For other logins any secret is
     * accepted, as for RabbitMQ's internal users.
     */
    void onUpdateSecret(ClientConnection connection, ConnectionUpdateSecret method) {
        if (!connection.runsOut()) {
            connection.frames().method(0, new ConnectionUpdateSecretOk());
            return;
        }
        connection.pause(ClientConnection.WORKING);
        security.authenticate(
                credentials(
                        connection, new Login(connection.userName(), method.newSecret().bytes())),
                connection.connection().origin(),
                () -> !connection.isConnected(),
                connection.loop().executor(),
                (admission, refusal) ->
                        connection.resume(() -> renewed(connection, method, admission, refusal)));
    }

    private static void renewed(
            ClientConnection connection,
            ConnectionUpdateSecret method,
            @Nullable Admission admission,
            @Nullable Refusal refusal) {
        if (!connection.isOpen()) {
            return; // closed in the meantime
        }
        if (admission != null && admission.principal().equals(connection.login())) {
            connection.renewed(admission);
            connection.frames().method(0, new ConnectionUpdateSecretOk());
            return;
        }
        LOG.debug(
                "{}: new secret refused: {}",
                connection,
                refusal == null ? "the secret belongs to another user" : refusal);
        String text = "New secret was refused by one of the backends";
        Steps.fail(connection, method, new AmqpException(ReplyCode.NOT_ALLOWED, text));
    }

    private static boolean isLoopback(ClientConnection connection) {
        return connection.remote().getAddress() != null
                && connection.remote().getAddress().isLoopbackAddress();
    }

    /** Refuses a login. Clients without authentication_failure_close only see the socket close. */
    private static void refuse(
            ClientConnection connection, ConnectionStartOk method, @Nullable String why) {
        connection.closing("login refused: " + why);
        connection.loop().counters().refusedLogins().add(1);
        if (connection.isCapableOf("authentication_failure_close")) {
            String text =
                    "Login was refused using authentication mechanism "
                            + method.mechanism()
                            + ". For details see the broker logfile.";
            connection.close(new AmqpException(ReplyCode.ACCESS_REFUSED, text), null);
        } else {
            connection.finish();
        }
    }
}
