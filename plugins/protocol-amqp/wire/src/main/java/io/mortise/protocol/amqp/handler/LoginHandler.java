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
import io.mortise.spi.Refusal;
import io.mortise.spi.security.Admission;
import io.mortise.spi.security.Security;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.HashSet;
import java.util.Set;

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
        new LoginAttempt(
                        security,
                        connection,
                        refusal -> {
                            if (refusal == null) {
                                connection
                                        .frames()
                                        .method(
                                                0,
                                                new ConnectionTune(
                                                        settings.maxChannels(),
                                                        settings.maxFrameBytes(),
                                                        settings.heartbeatSeconds()));
                            } else {
                                refuse(connection, method);
                            }
                        })
                .start(method.response());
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
                LoginAttempt.credentials(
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

    /** Refuses a login. Clients without authentication_failure_close only see the socket close. */
    private static void refuse(ClientConnection connection, ConnectionStartOk method) {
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
