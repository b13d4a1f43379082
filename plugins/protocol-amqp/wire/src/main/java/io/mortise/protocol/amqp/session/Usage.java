// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.session;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.ReplyCode;
import io.mortise.protocol.amqp.session.Limits.Subject;
import io.mortise.protocol.amqp.session.Limits.What;
import io.mortise.spi.Refusal;
import io.mortise.spi.Registration;
import io.mortise.spi.runtime.MemoryBudget;

import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;

/**
 * Counts the connections and channels of users and virtual hosts, and enforces their limits. The
 * caller releases a count by closing the returned registration exactly once. Thread-safe.
 */
public final class Usage {
    private static final Registration NOTHING = () -> {};

    private final AmqpSettings settings;
    private final Limits limits;
    private final MemoryBudget memory;
    private final AtomicInteger deliveryShortages = new AtomicInteger();
    private final Overdraft overdraft;
    private final boolean limited;
    private final ConcurrentMap<Key, Integer> counts;

    private record Key(Kind kind, String name) {}

    private enum Kind {
        CONNECTIONS_OF_HOST,
        CONNECTIONS_OF_USER,
        CHANNELS_OF_USER
    }

    /**
     * Creates empty counts.
     *
     * @param limits the limits of individual virtual hosts and users, which override the settings
     */
    public Usage(AmqpSettings settings, Limits limits, MemoryBudget memory) {
        this(settings, limits, memory, new Overdraft(), true, new ConcurrentHashMap<>());
    }

    private Usage(
            AmqpSettings settings,
            Limits limits,
            MemoryBudget memory,
            Overdraft overdraft,
            boolean limited,
            ConcurrentMap<Key, Integer> counts) {
        this.counts = counts;
        this.memory = memory;
        this.overdraft = overdraft;
        this.settings = settings;
        this.limits = limits;
        this.limited = limited;
    }

    /** Returns a view for the broker's own work, which is neither counted nor limited. */
    public Usage unlimited() {
        return new Usage(settings, limits, memory, overdraft, false, new ConcurrentHashMap<>());
    }

    /**
     * For a client inside the broker whose messages already have their memory. Reserving it again
     * could wait for that very reservation.
     */
    public Usage withoutReservations() {
        return new Usage(settings, limits, MemoryBudget.UNLIMITED, overdraft, limited, counts);
    }

    MemoryBudget memory() {
        return memory;
    }

    Overdraft overdraft() {
        return overdraft;
    }

    /**
     * Checks that the broker has memory for new state.
     *
     * @param what such as "a new channel"
     * @throws AmqpException with that code
     */
    public void admit(String what, ReplyCode code) {
        Refusal refusal = limited ? memory.admit(what) : null;
        if (refusal != null) {
            throw new AmqpException(code, refusal.message());
        }
    }

    /** Returns the individual limits, which override the settings. */
    public Limits limits() {
        return limits;
    }

    /**
     * Checks that a virtual host may have one more queue.
     *
     * @param queues supplies its number of queues; called only if there is a limit
     * @throws AmqpException PRECONDITION_FAILED
     */
    public void checkQueues(String virtualHost, IntSupplier queues, String queue) {
        int most = limits.find(Subject.VIRTUAL_HOST, What.QUEUES, virtualHost, -1);
        if (limited && most >= 0 && queues.getAsInt() >= most) {
            throw new AmqpException(
                    ReplyCode.PRECONDITION_FAILED,
                    "cannot declare queue '"
                            + queue
                            + "': queue limit in vhost '"
                            + virtualHost
                            + "' ("
                            + most
                            + ") is reached");
        }
    }

    /**
     * Counts a connection.
     *
     * @throws AmqpException NOT_ALLOWED if the user or the virtual host has reached its limit
     */
    public Registration connect(String user, String virtualHost) {
        int ofHost =
                limits.find(
                        Subject.VIRTUAL_HOST,
                        What.CONNECTIONS,
                        virtualHost,
                        settings.maxConnectionsPerVirtualHost());
        Registration host =
                add(
                        new Key(Kind.CONNECTIONS_OF_HOST, virtualHost),
                        ofHost,
                        "access to vhost '"
                                + virtualHost
                                + "' refused for user '"
                                + user
                                + "': connection limit ("
                                + ofHost
                                + ") is reached");
        try {
            int ofUser =
                    limits.find(
                            Subject.USER, What.CONNECTIONS, user, settings.maxConnectionsPerUser());
            Registration one =
                    add(
                            new Key(Kind.CONNECTIONS_OF_USER, user),
                            ofUser,
                            "Connection refused for user '"
                                    + user
                                    + "': user connection limit ("
                                    + ofUser
                                    + ") is reached");
            return () -> {
                host.close();
                one.close();
            };
        } catch (AmqpException e) {
            host.close();
            throw e;
        }
    }

    /**
     * Counts a channel.
     *
     * @throws AmqpException NOT_ALLOWED if the user has reached its limit
     */
    public Registration openChannel(String user) {
        int most = limits.find(Subject.USER, What.CHANNELS, user, settings.maxChannelsPerUser());
        return add(
                new Key(Kind.CHANNELS_OF_USER, user),
                most,
                "number of channels opened for user '"
                        + user
                        + "' has reached the maximum allowed user limit of ("
                        + most
                        + ")");
    }

    private Registration add(Key key, int most, String refusal) {
        if (!limited) {
            return NOTHING;
        }
        counts.compute(
                key,
                (_, count) -> {
                    int before = count == null ? 0 : count;
                    if (most >= 0 && before >= most) {
                        throw new AmqpException(ReplyCode.NOT_ALLOWED, refusal);
                    }
                    return before + 1;
                });
        return () -> counts.computeIfPresent(key, (_, count) -> count == 1 ? null : count - 1);
    }

    /**
     * Counts how often a stream had no memory for a delivery. Streams retry instead of waiting in
     * the pool.
     */
    AtomicInteger deliveryShortages() {
        return deliveryShortages;
    }
}
