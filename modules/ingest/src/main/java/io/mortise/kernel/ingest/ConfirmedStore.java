// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.ingest;

import io.mortise.kernel.ingest.IngestFrames.StoreProbe;
import io.mortise.kernel.ingest.IngestFrames.StoreState;
import io.mortise.kernel.ingest.IngestFrames.Upload;
import io.mortise.kernel.ingest.IngestFrames.Uploaded;
import io.mortise.kernel.mirror.MirrorStore;
import io.mortise.kernel.record.PackId;
import io.mortise.kernel.remote.PackWriter;
import io.mortise.kernel.remote.StoreUnavailableException;
import io.mortise.kernel.runtime.Stages;
import io.mortise.kernel.stream.NodeStream;
import io.mortise.kernel.stream.Op;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.runtime.Scheduler;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;

/**
 * A broker node's object store on one stream. It is ready once the active node has found this
 * node's probe in its own store, and for as long as it has the cluster's claim. Thread-safe.
 */
final class ConfirmedStore implements PackStore, MirrorStore {
    private static final Logger LOG = LoggerFactory.getLogger(ConfirmedStore.class);
    private static final long MIN_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long MAX_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(4);
    private static final long UPLOAD_BYTES = Runtime.getRuntime().maxMemory() / 8;

    private final PackWriter writer;
    private final NodeStream stream;
    private final Scheduler scheduler;
    private final AtomicReference<@Nullable PackId> confirmed = new AtomicReference<>();
    private final AtomicBoolean hasFailed = new AtomicBoolean();

    // Used by the checks, one after the other.
    private long pauseNanos = MIN_PAUSE_NANOS;
    private String logged = "";

    /** Call it on the stream's event loop. */
    ConfirmedStore(PackWriter writer, NodeStream stream, Scheduler scheduler) {
        this.writer = writer;
        this.stream = stream;
        this.scheduler = scheduler;
        stream.on(
                Op.UPLOAD,
                Upload::read,
                (request, reply) ->
                        reply.sendWhenDone(
                                CompletableFuture.supplyAsync(
                                        () -> upload(request), scheduler::execute)));
    }

    /**
     * Checks the store every few seconds, and has it confirmed whenever it is not ready, until the
     * stream closes. Blocks.
     */
    void check() {
        if (stream.isClosed()) {
            return;
        }
        writer.evict();
        try {
            if (isReady()) {
                checkClaim();
            }
            if (!isReady()) {
                confirm();
            }
            pauseNanos = MAX_PAUSE_NANOS;
        } catch (IOException | RuntimeException e) {
            report(
                    e instanceof RefusedException refused
                            ? refused.refusal().message()
                            : String.valueOf(e.getMessage()));
            pauseNanos = Math.min(MAX_PAUSE_NANOS, pauseNanos + MIN_PAUSE_NANOS);
        }
        scheduler.schedule(this::check, pauseNanos);
    }

    private void checkClaim() {
        try {
            writer.requireClaim();
        } catch (IOException e) {
            failed(String.valueOf(e.getMessage()));
        }
    }

    private void confirm() throws IOException {
        confirmed.set(null);
        PackId probe = writer.probe(hasFailed.get());
        hasFailed.set(false);
        Stages.join(stream.call(new StoreProbe(probe, UPLOAD_BYTES)));
        confirmed.set(probe);
        logged = "";
        LOG.info("This broker node uses the object store");
    }

    /** The first attempts after a start or a failover are expected to fail, and are not logged. */
    private void report(String problem) {
        stream.send(new StoreState(problem));
        if (pauseNanos == MAX_PAUSE_NANOS && !problem.equals(logged) && !stream.isClosed()) {
            logged = problem;
            LOG.warn(
                    "This broker node cannot use the object store, so its records pass through the"
                            + " active node: {}",
                    problem);
        }
    }

    @Override
    public boolean isReady() {
        PackId probe = confirmed.get();
        return probe != null && writer.isCurrent(probe) && !stream.isClosed();
    }

    @Override
    public PackId put(byte[] content) throws IOException {
        PackId probe = confirmed.get();
        if (probe == null) {
            throw new IOException("the store is not confirmed");
        }
        return writer.put(probe, content);
    }

    @Override
    public void failed(String why) {
        if (confirmed.getAndSet(null) != null && !stream.isClosed()) {
            hasFailed.set(true);
            stream.send(new StoreState(why));
            LOG.warn("This broker node stops using the object store until it works again: {}", why);
        }
    }

    @Override
    public ByteBuffer join(ByteBuf stored, boolean recent) throws IOException {
        try {
            return writer.join(stored, recent);
        } catch (StoreUnavailableException e) {
            throw noted(e);
        }
    }

    @Override
    public ByteBuffer readUploaded(Partition log, long offset, int maxBytes) throws IOException {
        try {
            return writer.readUploaded(log, offset, maxBytes);
        } catch (StoreUnavailableException e) {
            throw noted(e);
        }
    }

    private Uploaded upload(Upload request) {
        try {
            if (!isReady()) {
                throw new IOException("the store is not confirmed");
            }
            return new Uploaded(writer.upload(request.rewrites()));
        } catch (IOException e) {
            throw new UncheckedIOException(noted(e));
        }
    }

    private IOException noted(IOException failure) {
        if (failure instanceof StoreUnavailableException) {
            failed("a request has failed: " + failure.getMessage());
        }
        return failure;
    }
}
