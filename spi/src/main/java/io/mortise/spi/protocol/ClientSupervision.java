// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.protocol;

import io.mortise.spi.Registration;
import io.mortise.spi.security.Principal;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;

/**
 * The means by which operators control and observe individual clients. The kernel stores and
 * administers them, and a protocol that supports them calls these methods. Methods may be called
 * from any thread and never block.
 */
@ProviderType
public interface ClientSupervision {
    /** Returns an instance that admits every client and records nothing. */
    static ClientSupervision none() {
        return NoSupervision.INSTANCE;
    }

    /**
     * Returns true if a ban applies to the client. Only its address is checked until it has a
     * principal, so call this both before and after authentication.
     */
    boolean isBanned(Client client);

    /**
     * Counts a connect of an authenticated client that chose its own id.
     *
     * @return false if the client connects too often and must be refused as banned
     */
    boolean admitConnect(Client client);

    /**
     * Registers a listener that runs after bans were added. It must not block, and should arrange
     * for the open connections to be checked with {@link #isBanned}.
     */
    Registration onBan(Runnable listener);

    /** Returns true if events are stored. Check it before building one. */
    boolean recordsEvents();

    /**
     * Queues an event for the event topic of the client's tenant. If it cannot be stored, it is
     * counted and dropped. The events of one client id are stored in the order of the calls.
     *
     * @param client an authenticated client
     * @param event the kind of event, such as {@code connected}
     * @param details further members of the event's JSON object: strings, numbers and booleans
     */
    void recordEvent(Client client, String event, Map<String, Object> details);

    /**
     * Returns true if a running trace may select packets of this client. Check it before building a
     * {@link TracedPacket}. While no trace runs, it costs one volatile read.
     */
    boolean mayTrace(String clientId);

    /** Adds a packet to the running traces that select it. */
    void trace(Client client, TracedPacket packet);

    /**
     * The identity of a connection.
     *
     * @param principal null until the client is authenticated
     */
    record Client(String clientId, @Nullable Principal principal, InetSocketAddress remote) {}

    /**
     * A packet for a trace. It must contain no password, authentication data or unverified user
     * name. Topics and payloads belong only in their own members, which are shown according to the
     * reader's rights.
     *
     * @param inbound true if the client sent the packet
     * @param type the protocol's name for the packet type
     * @param topic the address of the message, or null if the packet carries none
     * @param filters the filters that the packet names
     * @param payload the message's payload, borrowed; null if the packet carries no message
     * @param fields further values, such as {@code qos}: short strings, numbers, booleans and lists
     */
    record TracedPacket(
            boolean inbound,
            String type,
            @Nullable String topic,
            List<String> filters,
            @Nullable ByteBuf payload,
            Map<String, Object> fields) {}
}
