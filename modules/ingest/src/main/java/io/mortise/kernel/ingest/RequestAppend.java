// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.ingest;

import io.mortise.kernel.ingest.AdmittedFrame.Slot;
import io.mortise.kernel.ingest.IngestFrames.Client;
import io.mortise.kernel.stream.NodeStream;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.protocol.AppendGuard;
import io.mortise.spi.protocol.AppendStream;
import io.mortise.spi.protocol.AppendStream.Result;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Appends the batches of one client's request in their order, inside its plugin's guard. Confined
 * to the stream's event loop.
 */
final class RequestAppend {
    private static final Logger LOG = LoggerFactory.getLogger(RequestAppend.class);

    private final Client client;
    private final ArrayDeque<Slot> slots;
    private final AppendIntake.Services services;
    private final Executor loop;
    private @Nullable CompletableFuture<? extends AppendGuard.Permit> entering;
    private boolean begun;

    RequestAppend(Client client, List<Slot> slots, AppendIntake.Services services, Executor loop) {
        this.client = client;
        this.slots = new ArrayDeque<>(slots);
        this.services = services;
        this.loop = loop;
    }

    /**
     * Appends as much as possible. Returns false if the rest has to wait until {@code retry} runs.
     *
     * @param abandoned true to refuse the rest, because the client may have repeated it elsewhere
     */
    boolean proceed(boolean abandoned, Runnable retry) {
        if (abandoned) {
            refuseRest(NodeStream.BROKEN);
        }
        try {
            if (!begun) {
                begun = true;
                begin();
            }
            if (entering != null && !entering.isDone()) {
                var _ = entering.whenCompleteAsync((_, _) -> retry.run(), loop);
                return false;
            }
            return appendRest(entering == null ? null : entering.join(), retry);
        } catch (RuntimeException | LinkageError e) {
            LOG.error(
                    "The plugin of {} has failed to admit an append of a broker node",
                    client.protocol(),
                    e);
            refuseRest(
                    new Refusal(
                            Reason.NOT_READY,
                            "the active node cannot admit the append. See its log"));
            return true;
        }
    }

    private void begin() {
        slots.removeIf(this::refuseIfDenied);
        AppendGuard guard = slots.isEmpty() ? null : services.guards().apply(client.protocol());
        if (guard != null) {
            entering =
                    guard.enter(
                                    new AppendStream.Append(
                                            client.principal(),
                                            client.host(),
                                            client.level(),
                                            client.attachment(),
                                            slots.stream().map(Slot::batch).toList()))
                            .toCompletableFuture();
        } else if (client.attachment().isReadable()) {
            refuseRest(
                    new Refusal(
                            Reason.NOT_READY, "the protocol is not running on the active node"));
        }
    }

    /** The broker node has checked too, but may not have the newest rules. */
    private boolean refuseIfDenied(Slot slot) {
        String topic = slot.topic.name();
        if (slot.topic.tenant().equals(client.principal().tenant())
                && services.mayWrite().test(client, topic)) {
            return false;
        }
        slot.refuse(
                Result.refused(
                        new Refusal(
                                Reason.NOT_AUTHORIZED,
                                "user '"
                                        + client.principal().name()
                                        + "' may not write to "
                                        + topic),
                        0));
        return true;
    }

    private boolean appendRest(AppendGuard.@Nullable Permit permit, Runnable retry) {
        boolean waits = false;
        try {
            while (!slots.isEmpty() && !waits) {
                waits = !appendFirst(permit, retry);
            }
        } finally {
            if (permit != null && !waits) {
                permit.leave();
            }
        }
        return !waits;
    }

    private boolean appendFirst(AppendGuard.@Nullable Permit permit, Runnable retry) {
        Slot slot = slots.element();
        Result refused = permit == null ? null : permit.check(slot.batch());
        if (refused != null) {
            slots.remove().refuse(refused);
            return true;
        }
        if (!slot.append(Partition.Origin.CLIENT, client.level(), retry)) {
            return false;
        }
        slots.remove();
        if (permit != null && slot.placement.refusal() == null) {
            permit.appended(slot.batch());
        }
        return true;
    }

    private void refuseRest(Refusal why) {
        while (!slots.isEmpty()) {
            slots.remove().refuse(Result.refused(why, 0));
        }
    }
}
