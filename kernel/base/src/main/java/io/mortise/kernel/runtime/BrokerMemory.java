// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.runtime;

import io.mortise.spi.Refusal;
import io.mortise.spi.Registration;
import io.mortise.spi.plugin.Metrics;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.MemoryBudget;
import io.mortise.spi.runtime.Scheduler;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * The memory budget of a broker: a limit for state on the heap, and a pool for bytes in transit.
 */
public final class BrokerMemory implements MemoryBudget, AutoCloseable {
    private static final long SAMPLE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** Direct memory for the engines' staging buffers and the allocator's own arenas. */
    private static final long ENGINE_BYTES = 48L << 20;

    private static final long MIN_TRANSIT_BYTES = 8L << 20;

    private final HeapBudget state;
    private final TransitPool transit;
    private final TransitPool small;
    private final TransitPool beforeLogin;
    private final TransitPool deliveries;
    private final List<TransitPool> pools;
    private final AtomicLong responseBytes = new AtomicLong();
    private final Registration sampling;
    private volatile LongSupplier recoveryBytes = () -> 0;

    /**
     * Starts to watch the heap.
     *
     * @param transitBytes the size of the pool for frames and of that for responses, usually {@link
     *     #transitBytes}
     */
    public BrokerMemory(
            Heap heap, long transitBytes, Clock clock, Scheduler scheduler, Metrics metrics) {
        this.state = new HeapBudget(heap, clock, refusalCounter(metrics));
        this.transit = new TransitPool(transitBytes, clock);
        this.beforeLogin = new TransitPool(transitBytes / 4, clock);
        this.small = new TransitPool(transitBytes / 2, clock);
        this.deliveries = new TransitPool(transitBytes / 2, clock);
        this.pools = List.of(transit, small, beforeLogin, deliveries);
        registerGauges(metrics);
        this.sampling = scheduler.repeat(this::sample, SAMPLE_NANOS);
    }

    /** Returns the counter of refused state. */
    public static Metrics.Counter refusalCounter(Metrics metrics) {
        return metrics.counter(
                "mortise_memory_state_refusals_total", "Requests for new state that were refused");
    }

    /**
     * Returns the size of the pool for this JVM. A frame is copied once on its way into a log, and
     * responses need room too, so the pool gets a third of the free direct memory. Some protocols
     * copy a frame to the heap, so it is at most a quarter of that.
     *
     * @param ringBytes the direct memory that the rings of the logs take
     */
    public static long transitBytes(long ringBytes) {
        long direct = (JvmMemory.maxDirectBytes() - ringBytes - ENGINE_BYTES) / 3;
        return Math.max(MIN_TRANSIT_BYTES, Math.min(direct, Runtime.getRuntime().maxMemory() / 4));
    }

    @Override
    public @Nullable Refusal admit(String what) {
        return state.admit(what);
    }

    @Override
    public boolean isFull() {
        return state.isFullForRequest();
    }

    @Override
    public Reservation reserve(long bytes, Executor loop, Holder holder) {
        return transit.reserve(bytes, loop, holder);
    }

    @Override
    public Reservation reserveSmall(long bytes, Executor loop, Holder holder) {
        return small.reserve(bytes, loop, holder);
    }

    @Override
    public Reservation reserveBeforeLogin(long bytes, Executor loop, Holder holder) {
        return beforeLogin.reserve(bytes, loop, holder);
    }

    @Override
    public @Nullable Registration tryReserve(long bytes) {
        Registration reserved = transit.tryReserve(bytes);
        return reserved == null ? null : PluginResources.ofCaller().own(reserved);
    }

    @Override
    public Registration charge(long bytes) {
        return PluginResources.ofCaller().own(transit.charge(bytes));
    }

    @Override
    public Reservation reserveDelivery(long bytes, Executor loop, Holder holder) {
        return deliveries.reserve(bytes, loop, holder);
    }

    @Override
    public Registration chargeDelivery(long bytes) {
        return PluginResources.ofCaller().own(deliveries.charge(bytes));
    }

    @Override
    public boolean hasDeliveryRoom(long bytes) {
        return deliveries.hasRoom(bytes);
    }

    @Override
    public long responseRoom() {
        // Deliveries use the memory for responses, but never take all of its room.
        long deliveryBytes = Math.min(deliveries.usedBytes(), deliveries.limitBytes());
        return transit.limitBytes() - responseBytes.get() - deliveryBytes;
    }

    @Override
    public Registration chargeResponse(long bytes) {
        responseBytes.addAndGet(bytes);
        var unsent = new AtomicLong(bytes);
        return PluginResources.ofCaller().own(() -> responseBytes.addAndGet(-unsent.getAndSet(0)));
    }

    /**
     * Counts memory that only recovery needs as state, so that the broker can restart with all the
     * state that it admits.
     */
    public void reserveForRecovery(LongSupplier bytes) {
        recoveryBytes = bytes;
    }

    /** Returns the live heap at which new state is refused. */
    public long stateLimitBytes() {
        return state.limitBytes();
    }

    /** Returns why new state is refused, or null if it is admitted. */
    public @Nullable String pressure() {
        return state.isFull() ? "new state is refused: " + state.usage() : null;
    }

    private void registerGauges(Metrics metrics) {
        metrics.gauge(
                "mortise_memory_state_bytes",
                "Long-lived objects on the heap, including garbage while below the limit",
                state::liveBytes);
        metrics.gauge(
                "mortise_memory_state_limit_bytes",
                "Live heap at which new state is refused",
                state::limitBytes);
        metrics.gauge(
                "mortise_memory_transit_bytes",
                "Bytes reserved for large frames and bodies",
                () -> pools.stream().mapToLong(TransitPool::usedBytes).sum());
        metrics.gauge(
                "mortise_memory_transit_limit_bytes",
                "Bytes that can be reserved for large frames and bodies",
                transit::limitBytes);
        metrics.gauge(
                "mortise_memory_transit_waiting",
                "Large frames and bodies that wait for memory",
                () -> pools.stream().mapToLong(TransitPool::waiting).sum());
        metrics.gauge(
                "mortise_memory_response_bytes",
                "Bytes that large responses hold until they are sent",
                responseBytes::get);
    }

    private void sample() {
        state.sample(recoveryBytes.getAsLong());
        pools.forEach(TransitPool::reportStalls);
    }

    @Override
    public void close() {
        sampling.close();
    }
}
