// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.redis.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.TaskContext;
import io.mortise.spi.connector.TrustedCertificates;

import org.jspecify.annotations.Nullable;

import redis.clients.jedis.Connection;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.Protocol.Command;
import redis.clients.jedis.SslOptions;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.exceptions.JedisException;
import redis.clients.jedis.util.JedisURIHelper;

import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

import javax.net.ssl.SSLParameters;

/** A connection to Redis. Commands are pipelined and flushed when a reply is requested. */
public final class RedisClient implements AutoCloseable {
    public static final String GROUP = "Connection";

    /** The connection URI. The whole value is secret because it may contain a password. */
    public static final Setting ADDRESS =
            Setting.text(
                            "connection.uri",
                            "redis://USER:PASSWORD@HOST:6379/DATABASE, or rediss:// for TLS.")
                    .need()
                    .hidden()
                    .in(GROUP);

    private static final String FORM =
            "must be like redis://USER:PASSWORD@HOST:6379/0, or rediss:// for TLS";
    private static final int CONNECT_MILLIS = 5_000;
    private static final int ANSWER_MILLIS = 30_000;
    private static final int MAX_POLL_MESSAGES = 10_000;
    private static final int MAX_POLL_BYTES = 4 << 20;

    /** The prefixes of transient Redis errors. */
    private static final Set<String> TRANSIENT_ERRORS =
            Set.of(
                    "LOADING",
                    "MASTERDOWN",
                    "BUSY",
                    "READONLY",
                    "OOM",
                    "MISCONF",
                    "CLUSTERDOWN",
                    "TRYAGAIN",
                    "NOREPLICAS",
                    "UNBLOCKED");

    private final Connection connection;
    private int unanswered;
    private boolean awaitsPong;

    private RedisClient(Connection connection) {
        this.connection = connection;
    }

    /** Validates the connection settings without connecting. */
    public static List<SettingFault> faults(Settings settings) {
        URI uri = address(settings);
        return uri == null
                ? List.of(new SettingFault(ADDRESS.name(), FORM))
                : TrustedCertificates.faults(settings, JedisURIHelper.isRedisSSLScheme(uri));
    }

    private static @Nullable URI address(Settings settings) {
        try {
            URI uri = URI.create(settings.text(ADDRESS.name()));
            boolean known =
                    JedisURIHelper.isRedisScheme(uri) || JedisURIHelper.isRedisSSLScheme(uri);
            JedisURIHelper.getDBIndex(uri);
            return known && uri.getHost() != null ? uri : null;
        } catch (IllegalArgumentException e) { // its message may contain the password
            return null;
        }
    }

    /** Connects to the Redis server named in the task's settings. */
    public static RedisClient open(TaskContext context) throws RetriableException {
        URI uri = address(context.settings());
        if (uri == null) {
            throw new RefusedException(Reason.INVALID_CONFIG, ADDRESS.name() + " " + FORM);
        }
        var config =
                DefaultJedisClientConfig.builder()
                        .resp2()
                        .user(JedisURIHelper.getUser(uri))
                        .password(JedisURIHelper.getPassword(uri))
                        .database(JedisURIHelper.getDBIndex(uri))
                        .connectionTimeoutMillis(CONNECT_MILLIS)
                        .socketTimeoutMillis(ANSWER_MILLIS);
        if (JedisURIHelper.isRedisSSLScheme(uri)) {
            enableTls(config, context.settings());
        }
        int port = uri.getPort() < 0 ? 6379 : uri.getPort();
        try {
            return new RedisClient(
                    new CheckedConnection(
                            new redis.clients.jedis.HostAndPort(uri.getHost(), port),
                            config.build()));
        } catch (JedisException e) {
            throw translated("cannot connect to " + uri.getHost() + ":" + port, e);
        }
    }

    @SuppressWarnings("deprecation") // SslOptions reads trusted certificates only from key stores
    private static void enableTls(DefaultJedisClientConfig.Builder config, Settings settings) {
        if (TrustedCertificates.isSet(settings)) {
            var parameters = new SSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            config.ssl(true)
                    .sslSocketFactory(TrustedCertificates.context(settings).getSocketFactory())
                    .sslParameters(parameters);
        } else {
            config.sslOptions(SslOptions.defaults());
        }
    }

    /** Queues a command. {@link #answers} returns its reply. */
    public void send(Command command, byte[]... arguments) throws RetriableException {
        try {
            connection.sendCommand(command, arguments);
            unanswered++;
        } catch (JedisException e) {
            throw translated("cannot write", e);
        }
    }

    /**
     * Waits for the replies to all queued commands. Each reply is a byte array, a {@link Long}, a
     * list of replies, null, or a {@link JedisDataException} for an error.
     */
    public List<Object> answers() throws RetriableException {
        int count = unanswered;
        unanswered = 0;
        try {
            return connection.getMany(count);
        } catch (JedisException e) {
            throw translated("the connection to Redis failed", e);
        }
    }

    /** Sends one command and waits for its answer. */
    public @Nullable Object ask(Command command, byte[]... arguments) throws RetriableException {
        send(command, arguments);
        return checked(answers().getLast());
    }

    /**
     * Subscribes to a channel or pattern. Afterwards, only {@link #messages} may be used to read.
     */
    public void subscribe(String channel, boolean pattern) throws RetriableException {
        try {
            connection.sendCommand(
                    pattern ? Command.PSUBSCRIBE : Command.SUBSCRIBE, bytes(channel));
        } catch (JedisException e) {
            throw translated("cannot subscribe", e);
        }
    }

    /**
     * Returns the next batch of messages received so far. Sends a PING and reads at most up to its
     * reply, so it never blocks in the middle of a message.
     *
     * @return the messages, each a list that starts with its kind, such as "message", and ends with
     *     the channel and the payload
     */
    public List<List<?>> messages() throws RetriableException {
        try {
            List<List<?>> messages = new ArrayList<>();
            if (!awaitsPong) {
                connection.sendCommand(Command.PING);
                awaitsPong = true;
            }
            long bytes = 0;
            while (messages.size() < MAX_POLL_MESSAGES && bytes < MAX_POLL_BYTES) {
                List<?> message = (List<?>) connection.getOne();
                if (text(message.getFirst()).equals("pong")) {
                    awaitsPong = false;
                    break;
                }
                messages.add(message);
                for (Object part : message) {
                    bytes += part instanceof byte[] content ? content.length : 0;
                }
            }
            return messages;
        } catch (JedisException e) {
            throw translated("the Redis subscription failed", e);
        }
    }

    /** Returns the reply, or throws if it is an error. */
    public static @Nullable Object checked(@Nullable Object answer) throws RetriableException {
        if (answer instanceof JedisDataException refused) {
            throw translated("Redis rejected a command", refused);
        }
        return answer;
    }

    /** Returns true if a reply is an error that is not known to pass. */
    public static boolean isLastingError(@Nullable Object answer) {
        return answer instanceof JedisDataException error && !isTransient(error);
    }

    private static boolean isTransient(JedisException failure) {
        return failure instanceof JedisConnectionException
                || TRANSIENT_ERRORS.contains(String.valueOf(failure.getMessage()).split(" ", 2)[0]);
    }

    private static RetriableException translated(String what, JedisException failure) {
        String message = what + ": " + failure.getMessage();
        if (isTransient(failure)) {
            return new RetriableException(message, failure);
        }
        throw new RefusedException(Reason.INVALID_CONFIG, message);
    }

    public static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }

    public static byte[] bytes(long number) {
        return bytes(Long.toString(number));
    }

    public static String text(Object answer) {
        return new String((byte[]) answer, UTF_8);
    }

    @Override
    public void close() {
        try {
            connection.close();
        } catch (JedisException e) {
            // The connection was already broken.
        }
    }
}
