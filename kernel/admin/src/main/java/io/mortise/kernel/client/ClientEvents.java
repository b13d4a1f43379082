// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.mortise.kernel.routing.TopicNames;
import io.mortise.kernel.runtime.Stages;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.plugin.Metrics;
import io.mortise.spi.protocol.ClientSupervision.Client;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.security.Principal;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Queues the events of clients and stores them in the background. One task at a time takes all
 * queued events and waits until they are stored, which keeps their order. Thread-safe.
 */
public final class ClientEvents {
    private static final Logger LOG = LoggerFactory.getLogger(ClientEvents.class);

    /** The maximum memory of events that are not stored yet. */
    static final long MAX_QUEUED_BYTES = 16 << 20;

    private static final int OVERHEAD_BYTES = 80;
    private static final long WARNING_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long FLUSH_TIMEOUT_SECONDS = 5;
    private static final ObjectMapper JSON = new ObjectMapper();

    /** The destination of events. */
    interface Store {
        /**
         * Blocks until each event is stored or refused, and returns null or the refusal of each.
         */
        List<@Nullable Refusal> append(TenantId tenant, List<Event> events);
    }

    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Event(long timeMillis, byte[] key, byte[] json) {
        long sizeBytes() {
            return OVERHEAD_BYTES + (long) key.length + json.length;
        }
    }

    /**
     * The counts since this node began to serve clients, over all tenants.
     *
     * @param lastError the reason for which an event was last dropped
     */
    public record Status(
            boolean enabled,
            String topic,
            long stored,
            long queued,
            long dropped,
            @Nullable String lastError) {}

    private final boolean enabled;
    private final Store store;
    private final Executor background;
    private final Clock clock;
    private final long maxQueuedBytes;
    private final Metrics.Counter stored;
    private final Metrics.Counter dropped;

    // The following fields are guarded by this object.
    private Map<TenantId, List<Event>> waiting = new LinkedHashMap<>();
    private long queued;
    private long queuedBytes;
    private CompletableFuture<Void> writing = CompletableFuture.completedFuture(null);
    private @Nullable String lastError;
    private long lastWarningNanos;

    ClientEvents(
            boolean enabled,
            Store store,
            Executor background,
            Clock clock,
            Metrics metrics,
            long maxQueuedBytes) {
        this.enabled = enabled;
        this.store = store;
        this.background = background;
        this.clock = clock;
        this.maxQueuedBytes = maxQueuedBytes;
        this.stored =
                metrics.counter(
                        "mortise_client_events_stored_total", "Client events that were stored");
        this.dropped = droppedCounter(metrics);
    }

    static Metrics.Counter droppedCounter(Metrics metrics) {
        return metrics.counter(
                "mortise_client_events_dropped_total", "Client events that could not be stored");
    }

    boolean isEnabled() {
        return enabled;
    }

    public synchronized Status status() {
        return new Status(
                enabled,
                TopicNames.CLIENT_EVENTS,
                stored.value(),
                queued,
                dropped.value(),
                lastError);
    }

    void record(Client client, String kind, Map<String, Object> details) {
        if (!enabled) {
            return;
        }
        Principal principal = Objects.requireNonNull(client.principal());
        InetAddress address = client.remote().getAddress();
        long now = clock.wallMillis();
        ObjectNode json =
                JSON.createObjectNode()
                        .put("event", kind)
                        .put("time", now)
                        .put("clientId", client.clientId())
                        .put("user", principal.anonymous() ? null : principal.name())
                        .put(
                                "address",
                                address == null
                                        ? client.remote().getHostString()
                                        : address.getHostAddress())
                        .put("port", client.remote().getPort());
        details.forEach(json::putPOJO);
        var event =
                new Event(now, client.clientId().getBytes(UTF_8), json.toString().getBytes(UTF_8));
        if (!enqueue(principal.tenant(), event)) {
            drop(1, "events arrive faster than they can be stored, and their queue is full");
        }
    }

    private synchronized boolean enqueue(TenantId tenant, Event event) {
        if (queuedBytes + event.sizeBytes() > maxQueuedBytes) {
            return false;
        }
        waiting.computeIfAbsent(tenant, _ -> new ArrayList<>()).add(event);
        queued++;
        queuedBytes += event.sizeBytes();
        if (writing.isDone()) {
            writing = new CompletableFuture<>();
            background.execute(this::writeAll);
        }
        return true;
    }

    private void writeAll() {
        for (var batch = takeWaiting(); !batch.isEmpty(); batch = takeWaiting()) {
            batch.forEach(this::write);
        }
    }

    /** Takes the waiting events. If there are none, the calling task must end. */
    private synchronized Map<TenantId, List<Event>> takeWaiting() {
        Map<TenantId, List<Event>> taken = waiting;
        waiting = new LinkedHashMap<>();
        if (taken.isEmpty()) {
            writing.complete(null);
        }
        return taken;
    }

    private void write(TenantId tenant, List<Event> events) {
        try {
            for (Refusal refusal : store.append(tenant, events)) {
                if (refusal == null) {
                    stored.add(1);
                } else {
                    drop(1, refusal.message());
                }
            }
        } catch (RuntimeException failed) {
            Throwable cause = Stages.cause(failed);
            drop(
                    events.size(),
                    cause instanceof RefusedException refused
                            ? refused.refusal().message()
                            : String.valueOf(cause));
        }
        dequeue(events.size(), events.stream().mapToLong(Event::sizeBytes).sum());
    }

    private synchronized void dequeue(int count, long bytes) {
        queued -= count;
        queuedBytes -= bytes;
    }

    private void drop(int count, String reason) {
        if (noteError(reason)) {
            LOG.warn(
                    "Dropping client events: {}. Further drops are only counted for a minute"
                            + " (mortise client events)",
                    reason);
        }
        dropped.add(count);
    }

    /** Returns true if a warning is due. */
    private synchronized boolean noteError(String reason) {
        long now = clock.nanoTime();
        boolean due = lastError == null || now - lastWarningNanos >= WARNING_INTERVAL_NANOS;
        lastError = reason;
        if (due) {
            lastWarningNanos = now;
        }
        return due;
    }

    /** Waits a few seconds for the queued events, such as the disconnects of a shutdown. */
    void flush() {
        try {
            currentWrite().get(FLUSH_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException unfinished) {
            LOG.warn("Stopping with {} client events that are not stored", status().queued());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized CompletableFuture<Void> currentWrite() {
        return writing;
    }
}
