// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.redis.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.jspecify.annotations.Nullable;

import redis.clients.jedis.Connection;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.JedisClientConfig;
import redis.clients.jedis.PushConsumerChain;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.util.RedisInputStream;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A connection that parses RESP2 strictly, so that invalid input only breaks the connection.
 * Jedis's own parser treats any bytes as the digits of a length and allocates that much memory.
 */
final class CheckedConnection extends Connection {
    private static final int LONGEST_LINE = 16 << 10;
    private static final int MAX_DEPTH = 16;
    private static final long MAX_REPLY_BYTES = Runtime.getRuntime().maxMemory() / 16;

    /** The estimated memory of an element of an array, without its content. */
    private static final int ELEMENT_BYTES = 32;

    private static final Pattern ERROR = Pattern.compile("[A-Z]{3,}( .*)?", Pattern.DOTALL);
    private static final Pattern STATUS = Pattern.compile("\\p{Print}+");

    CheckedConnection(HostAndPort address, JedisClientConfig config) {
        super(address, config);
    }

    @Override
    protected @Nullable Object protocolRead(RedisInputStream in, PushConsumerChain pushes) {
        Object answer = read(in, MAX_REPLY_BYTES);
        if (answer instanceof JedisDataException refused) {
            throw refused;
        }
        return answer;
    }

    /** Reads one reply of limited size. An error of Redis is returned, not thrown. */
    static @Nullable Object read(RedisInputStream in, long maxBytes) {
        return read(in, 0, new Budget(maxBytes));
    }

    private static @Nullable Object read(RedisInputStream in, int depth, Budget budget) {
        return switch (in.readByte()) {
            case '+' -> budget.charge(line(in, STATUS)).getBytes(UTF_8);
            case '-' -> new JedisDataException(budget.charge(line(in, ERROR)));
            case ':' -> number(in);
            case '$' -> bulk(in, length(in), budget);
            case '*' -> array(in, length(in), depth, budget);
            default -> throw garbage();
        };
    }

    /** Reads a bulk string. Memory use grows with the bytes received, not the declared length. */
    private static byte @Nullable [] bulk(RedisInputStream in, int length, Budget budget) {
        if (length < 0) {
            return null;
        }
        budget.charge(length);
        try {
            byte[] bytes = in.readNBytes(length);
            if (in.readByte() != '\r' || in.readByte() != '\n') {
                throw garbage();
            }
            return bytes;
        } catch (IOException e) {
            throw new JedisConnectionException(e);
        }
    }

    private static @Nullable List<@Nullable Object> array(
            RedisInputStream in, int length, int depth, Budget budget) {
        if (depth == MAX_DEPTH) {
            throw garbage();
        }
        List<@Nullable Object> elements = new ArrayList<>();
        for (int i = 0; i < length; i++) {
            budget.charge(ELEMENT_BYTES);
            elements.add(read(in, depth + 1, budget));
        }
        return length < 0 ? null : elements;
    }

    private static int length(RedisInputStream in) {
        long length = number(in);
        if (length < -1 || length > Integer.MAX_VALUE) {
            throw garbage();
        }
        return (int) length;
    }

    private static long number(RedisInputStream in) {
        try {
            return Long.parseLong(line(in));
        } catch (NumberFormatException e) {
            throw garbage();
        }
    }

    private static String line(RedisInputStream in, Pattern form) {
        String line = line(in);
        if (!form.matcher(line).matches()) {
            throw garbage();
        }
        return line;
    }

    private static String line(RedisInputStream in) {
        var line = new ByteArrayOutputStream();
        for (byte next = in.readByte(); next != '\r'; next = in.readByte()) {
            if (line.size() == LONGEST_LINE) {
                throw garbage();
            }
            line.write(next);
        }
        if (in.readByte() != '\n') {
            throw garbage();
        }
        return line.toString(UTF_8);
    }

    private static JedisConnectionException garbage() {
        return new JedisConnectionException("the reply is not valid in the Redis protocol");
    }

    /** The memory that one reply may use. */
    private static final class Budget {
        private final long maxBytes;
        private long used;

        Budget(long maxBytes) {
            this.maxBytes = maxBytes;
        }

        void charge(int bytes) {
            used += bytes;
            if (used > maxBytes) {
                throw new ReplyTooLargeException(maxBytes);
            }
        }

        String charge(String line) {
            charge(line.length());
            return line;
        }
    }
}
