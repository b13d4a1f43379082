// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.ingest;

import io.mortise.kernel.ingest.IngestFrames.Append;
import io.mortise.kernel.partition.callback.ForeignExecutors;
import io.mortise.kernel.partition.settings.WritePath;
import io.mortise.kernel.record.PackId;
import io.mortise.kernel.remote.PackAdmission;
import io.mortise.kernel.stream.Reply;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.Registration;
import io.mortise.spi.runtime.Scheduler;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/**
 * Holds each frame of a stream's store lane until the active node has found its pack, so that no
 * record is acknowledged which a broker node has put into another store. The look-ups overlap, and
 * the frames keep their order. The lane limits their number. Confined to the stream's event loop.
 */
final class PackGate {
    private static final long TIMEOUT_SECONDS = 5;

    /** A frame, and why its pack must not be used. */
    private record Held(Append frame, Reply reply, CompletableFuture<Optional<String>> problem) {}

    private final PackAdmission admission;
    private final Scheduler scheduler;
    private final Executor loop;
    private final BiConsumer<Append, Reply> intake;
    private final Queue<Held> held = new ArrayDeque<>();

    PackGate(
            PackAdmission admission,
            Scheduler scheduler,
            Executor loop,
            BiConsumer<Append, Reply> intake) {
        this.admission = admission;
        this.scheduler = scheduler;
        this.loop = loop;
        this.intake = intake;
    }

    void accept(Append frame, Reply reply) {
        if (Lane.PATHS.get(frame.lane()) != WritePath.STORE) {
            intake.accept(frame, reply);
            return;
        }
        PackId pack = frame.pack();
        held.add(
                new Held(
                        frame,
                        reply,
                        pack == null
                                ? CompletableFuture.completedFuture(Optional.empty())
                                : lookUp(pack)));
        release();
    }

    private CompletableFuture<Optional<String>> lookUp(PackId pack) {
        var problem = new CompletableFuture<Optional<String>>();
        Registration timeout =
                scheduler.schedule(
                        () -> problem.complete(Optional.of("its store does not answer")),
                        TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS));
        scheduler.execute(
                () -> {
                    try {
                        admission.requireStored(pack);
                        problem.complete(Optional.empty());
                    } catch (IOException e) {
                        problem.complete(Optional.of(String.valueOf(e.getMessage())));
                    }
                    timeout.close();
                });
        var _ = problem.thenRun(() -> ForeignExecutors.on(loop, this::release));
        return problem;
    }

    /** The intake refuses the frames after one that it has not seen, so none overtakes. */
    private void release() {
        while (!held.isEmpty() && held.element().problem.isDone()) {
            Held next = held.remove();
            Optional<String> problem = next.problem.join();
            if (problem.isEmpty()) {
                intake.accept(next.frame, next.reply);
            } else {
                next.reply.refuse(
                        new Refusal(
                                Reason.REMOTE_UNAVAILABLE,
                                "the active node cannot find a pack: " + problem.get()));
            }
        }
    }

    /** Drops the frames, which must not follow those of the node's next stream. */
    void close() {
        held.clear();
    }
}
