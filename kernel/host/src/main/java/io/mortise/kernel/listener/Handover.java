// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.listener;

import static java.util.function.Predicate.not;

import io.mortise.kernel.listener.ConnectionMove.Mode;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.protocol.ConnectionHandover;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Moves the connections of one run of a plugin to the next run, which has inherited its event
 * loops. A channel stays on its loop, so its session and the kernel's handlers are not disturbed.
 *
 * <p>The next run gets no connection, not even a new one, until it has prepared every loop. The old
 * run keeps its listeners throughout. At the first failure the handover therefore stops, and runs
 * in reverse for the connections that the next run already has.
 */
public final class Handover {
    private static final Logger LOG = LoggerFactory.getLogger(Handover.class);

    /** One run of the plugin. */
    public record Run(PluginListeners listeners, ConnectionHandover protocol) {}

    private final Run old;
    private final Run next;
    private final PluginLoops loops;
    private final ConnectionMove forward;

    public Handover(Run old, Run next) {
        this.old = old;
        this.next = next;
        this.loops = next.listeners.loops();
        this.forward = new ConnectionMove(old, next, Mode.UNTIL_FAILURE);
    }

    /**
     * Moves the connections. Those that cannot be moved stay with the old run. Blocks.
     *
     * @return why the next run declines all connections, or null
     * @throws RefusedException if one of the runs has thrown, or a loop did not respond. The old
     *     run then serves again, and the next one must be stopped
     */
    public @Nullable String run() {
        loops.useNewestLoader();
        String failure = loops.runOnEach(next.protocol::prepareAdoption);
        if (failure != null) {
            throw revert("it cannot prepare for connections: " + failure);
        }
        try {
            String objection = objection(old, next);
            if (objection != null) {
                return objection;
            }
        } catch (RuntimeException | LinkageError bug) {
            LOG.error("Plugin '{}' failed to check the terms of a handover", id(), bug);
            throw revert("the terms of the handover cannot be checked: " + bug);
        }
        old.listeners.listeners().supersedeClaims(old.listeners, next.listeners);
        forward.run(connectionsToExport(old, next));
        failure = forward.failure();
        if (failure != null) {
            throw revert(failure);
        }
        return null;
    }

    /** Returns the number of connections that the new run has adopted. */
    public int kept() {
        return forward.moved();
    }

    private String id() {
        return old.listeners.id();
    }

    private static @Nullable String objection(Run source, Run target) {
        return target.protocol.checkHandover(Map.copyOf(source.protocol.handoverTerms()));
    }

    /** Returns all connections to the old run, and builds the refusal of the upgrade. */
    private RefusedException revert(String failure) {
        old.listeners.listeners().supersedeClaims(next.listeners, old.listeners);
        next.listeners.stopListening();
        boolean prepared = loops.runOnEach(old.protocol::prepareAdoption) == null;
        var back = new ConnectionMove(next, old, prepared && canReturn() ? Mode.ALL : Mode.CLOSE);
        back.run(connectionsToExport(next, old).stream().filter(not(forward::hasClosed)).toList());
        // Only an adoption resumes a connection that has paused reading for its export.
        var resumed = new ConnectionMove(old, old, prepared ? Mode.ALL : Mode.CLOSE);
        resumed.run(forward.paused());
        resumed.paused().forEach(it -> it.channel().close());
        int closed =
                forward.closed()
                        + back.closed()
                        + back.paused().size()
                        + resumed.closed()
                        + resumed.paused().size();
        return new RefusedException(
                Reason.INTERNAL_ERROR,
                closed == 0 ? failure : failure + "; connections closed: " + closed);
    }

    private boolean canReturn() {
        try {
            return objection(next, old) == null;
        } catch (RuntimeException | LinkageError bug) {
            LOG.debug("Plugin '{}' failed to check the terms for returning connections", id(), bug);
            return false;
        }
    }

    /**
     * Returns the source's connections whose claims are superseded. Transfers the channels that the
     * source has never seen, such as those in a handshake.
     */
    private List<AcceptedConnection> connectionsToExport(Run source, Run target) {
        // After a task on each loop, no connection is on its way to the source.
        var _ = loops.runOnEach(_ -> {});
        List<AcceptedConnection> connections = new ArrayList<>();
        source.listeners.eachChannel(
                channel -> {
                    AcceptedConnection connection = AcceptedConnection.of(channel);
                    if (connection != null && connection.claim().successor() != null) {
                        connections.add(connection);
                    } else if (connection == null
                            || connection.claim().plugin().equals(target.listeners)) {
                        source.listeners.transfer(channel, target.listeners);
                    }
                });
        return connections;
    }
}
