// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.handler;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.codec.FieldValue;
import io.mortise.protocol.amqp.codec.LongString;
import io.mortise.protocol.amqp.codec.ReplyCode;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;

/**
 * The credentials that a client presented with one of RabbitMQ's SASL mechanisms.
 *
 * @param userName the user name, or null if none was presented
 * @param password the password, or null if none was presented
 */
@SuppressWarnings("ArrayRecordComponent") // handed through once, never compared
record Login(@Nullable String userName, byte @Nullable [] password) {
    /** The mechanism that authenticates a client by its TLS certificate. */
    static final String EXTERNAL = "EXTERNAL";

    private static final String MECHANISMS = "PLAIN AMQPLAIN ANONYMOUS";

    /** A login without credentials. */
    static final Login NONE = new Login(null, null);

    /** The default user name and password of RabbitMQ clients. */
    static final String GUEST = "guest";

    /** Returns the mechanisms that connection.start offers. */
    static String mechanisms(boolean encrypted) {
        return encrypted ? MECHANISMS + " " + EXTERNAL : MECHANISMS;
    }

    /** Reads the response of a mechanism. */
    static Login of(String mechanism, LongString response) {
        return switch (mechanism) {
            case "PLAIN" -> plain(response.bytes());
            case "AMQPLAIN" -> amqplain(response.bytes());
            case "ANONYMOUS" -> NONE;
            default ->
                    throw new AmqpException(
                            ReplyCode.COMMAND_INVALID,
                            "unknown authentication mechanism '" + mechanism + "'");
        };
    }

    /** Returns true if these are the default credentials of RabbitMQ clients. */
    boolean isGuest() {
        return GUEST.equals(userName)
                && password != null
                && GUEST.equals(new String(password, StandardCharsets.UTF_8));
    }

    /**
     * Parses a PLAIN response (RFC 4616): authorization identity, name and password, separated by
     * NUL.
     */
    private static Login plain(byte[] response) {
        int first = find(response, 0);
        int second = find(response, first + 1);
        if (second >= response.length || find(response, second + 1) < response.length) {
            throw new AmqpException(ReplyCode.SYNTAX_ERROR, "response of PLAIN invalid");
        }
        byte[] password = new byte[response.length - second - 1];
        System.arraycopy(response, second + 1, password, 0, password.length);
        String name = new String(response, first + 1, second - first - 1, StandardCharsets.UTF_8);
        return new Login(name, password);
    }

    private static int find(byte[] response, int from) {
        int at = from;
        while (at < response.length && response[at] != 0) {
            at++;
        }
        return at;
    }

    /** Parses an AMQPLAIN response, which is a field table without its length prefix. */
    private static Login amqplain(byte[] response) {
        ByteBuf in = Unpooled.buffer(response.length + 4);
        FieldTable fields = read(in.writeInt(response.length).writeBytes(response));
        FieldValue name = fields.get("LOGIN");
        FieldValue password = fields.get("PASSWORD");
        if (name == null
                || password == null
                || !(name.value() instanceof String user)
                || !(password.value() instanceof String secret)) {
            throw new AmqpException(
                    ReplyCode.SYNTAX_ERROR,
                    "AMQPLAIN auth info is missing LOGIN or PASSWORD field");
        }
        return new Login(user, secret.getBytes(StandardCharsets.UTF_8));
    }

    private static FieldTable read(ByteBuf in) {
        try {
            return FieldTable.read(in);
        } catch (IndexOutOfBoundsException e) {
            throw new AmqpException(ReplyCode.SYNTAX_ERROR, "response of AMQPLAIN invalid");
        }
    }

    @Override
    public String toString() {
        return "Login[" + userName + "]";
    }
}
