// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.redis.client;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.util.RedisInputStream;

import java.io.ByteArrayInputStream;

class CheckedConnectionTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "$2000000000\r\nx",
                "*2000000000\r\n:1\r\n",
                "$zzzzzzzz\r\n",
                "-- moved --\r\n",
                "<html>\r\n",
                "*1\r\n",
                "+"
            })
    void garbageBreaksTheConnection(String answer) {
        var in =
                new RedisInputStream(
                        new ByteArrayInputStream(answer.repeat(20_000).getBytes(UTF_8)));
        assertThatThrownBy(() -> CheckedConnection.read(in, Long.MAX_VALUE))
                .isInstanceOf(JedisConnectionException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"$101\r\n", "*4\r\n:1\r\n:1\r\n:1\r\n:1\r\n"})
    void theSizeOfAReplyIsLimited(String reply) {
        var in = new RedisInputStream(new ByteArrayInputStream(reply.getBytes(UTF_8)));
        assertThatThrownBy(() -> CheckedConnection.read(in, 100))
                .isInstanceOf(ReplyTooLargeException.class);
    }
}
