// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.protocol;

import io.mortise.spi.broker.ClientQuota;
import io.mortise.spi.broker.Session;
import io.mortise.spi.security.Principal;
import io.netty.buffer.ByteBuf;
import io.netty.channel.EventLoop;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;

import java.util.Map;

/**
 * An optional interface of a {@link Protocol} whose connections survive an upgrade of its plugin.
 *
 * <p>The next version of such a plugin starts on the same event loops. The kernel then moves the
 * connections one by one: it calls {@link #export} on the old version and, in the same task, {@link
 * #adopt} on the new one. The kernel's handlers, such as those for TLS and WebSocket, stay in the
 * pipeline. The old version {@linkplain Protocol#drain drains} the connections that it has not
 * exported within 10 s.
 *
 * <p>If one of these methods throws, the upgrade fails. The kernel then returns the connections to
 * the old version by the same calls, so a version may also have to adopt its own exports.
 *
 * <p>The plugin must provide only this protocol, and must not be {@code exclusive}. It must leave
 * no thread-local value, scheduled task, channel attribute or channel listener behind, because
 * these would keep its classes in memory. Both versions see the same attachments of stored
 * messages.
 */
@ConsumerType
public interface ConnectionHandover {
    /**
     * Returns the properties that a successor must be compatible with: the format of {@link
     * Exported#state}, and the limits that were announced to clients.
     */
    Map<String, String> handoverTerms();

    /**
     * Returns why this version cannot adopt the connections of a version with the given terms, or
     * null if it can. The reason is shown to the operator.
     */
    @Nullable String checkHandover(Map<String, String> terms);

    /**
     * Called on each event loop, in an earlier task than the first {@link #adopt} on that loop.
     * From then on, this version must apply revocations to the loop's connections.
     */
    void prepareAdoption(EventLoop loop);

    /**
     * Gives up a connection, and removes the plugin's handlers from its pipeline. Called on the
     * connection's event loop.
     *
     * @return null if a callback of the connection is still pending. The plugin should then pause
     *     reading, and the kernel calls again after a few milliseconds
     */
    @Nullable Exported export(Connection connection);

    /**
     * Adds the plugin's handlers to an exported connection, calls {@link Session#rebind}, and
     * resumes reading. Called on the connection's event loop. If it throws, the kernel closes the
     * channel, the quota and the session, whose will is not published.
     */
    void adopt(Connection connection, Exported exported);

    /**
     * A connection between two versions of a plugin. An {@link AdmittedClient} stays admitted, but
     * the old version must close its publisher.
     *
     * @param state the protocol's state, in a format of the plugin
     * @param input the bytes that were read but not decoded. The kernel takes the buffer from
     *     {@link #export}, and {@link #adopt} borrows it
     * @param principal null if the client has not logged in
     * @param session null if the connection has none
     * @param quota the quota that the plugin holds for the connection, or {@link ClientQuota#NONE}
     */
    record Exported(
            byte[] state,
            ByteBuf input,
            @Nullable Principal principal,
            @Nullable Session session,
            ClientQuota quota) {}
}
