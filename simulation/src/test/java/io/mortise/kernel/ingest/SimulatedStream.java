// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.ingest;

import io.mortise.kernel.config.RemoteStorageConfig;
import io.mortise.kernel.delivery.append.AppendOrder;
import io.mortise.kernel.ingest.IngestFrames.Append;
import io.mortise.kernel.ingest.IngestFrames.Upload;
import io.mortise.kernel.ingest.IngestFrames.Uploaded;
import io.mortise.kernel.partition.settings.WritePath;
import io.mortise.kernel.record.PackId;
import io.mortise.kernel.remote.PackWriter;
import io.mortise.kernel.remote.RemoteAccess;
import io.mortise.kernel.remote.Rewrite;
import io.mortise.kernel.remote.TierService;
import io.mortise.kernel.stream.Body;
import io.mortise.kernel.stream.NodeStream;
import io.mortise.kernel.stream.Reply;
import io.mortise.kernel.stream.Request;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.protocol.AppendGuard;
import io.mortise.spi.protocol.AppendStream;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.Scheduler;
import io.mortise.spi.testing.TestMetrics;
import io.mortise.spi.tiered.RemoteLog;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.lang.reflect.Field;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * The real lanes, intake and uploads of one broker node, on a stream whose frames take a random
 * time.
 */
public final class SimulatedStream {
    private static final long MAX_DELAY_NANOS = TimeUnit.SECONDS.toNanos(8);

    /** A defect that the simulation must find. */
    public enum Defect {
        NONE,
        /**
         * A cycle notes its marks without regard to the frames that are admitted but not sequenced.
         */
        MARKS_IGNORE_ADMITTED_FRAMES,
        /** The intake admits a frame after a refused one. */
        FRAME_AFTER_REFUSAL
    }

    /** The components of the active node. The broker node shares its metadata. */
    public record Active(
            Topics topics, TierService tiering, Executor loop, Scheduler scheduler, Clock clock) {}

    private final Active active;
    private final RandomGenerator random;
    private final Defect defect;
    private final PackWriter writer;
    private final AppendIntake intake;
    private final PackGate gate;
    private final ClientAppends.Lanes lanes;
    private final Registration uploading;
    private final Queue<Runnable> requests = new ArrayDeque<>();
    private final Queue<Runnable> responses = new ArrayDeque<>();
    private @Nullable PackId probe;
    private long clients;
    private boolean closed;

    public SimulatedStream(
            Active active, RemoteAccess ofBrokerNode, RandomGenerator random, Defect defect) {
        this.active = active;
        this.random = random;
        this.defect = defect;
        this.writer = new PackWriter(ofBrokerNode, random);
        this.intake =
                new AppendIntake(
                        new AppendIntake.Services(
                                active.topics,
                                new AppendOrder(active.clock),
                                (_, _) -> true,
                                _ -> _ -> enter(),
                                active.tiering),
                        active.loop,
                        () -> {});
        this.gate =
                new PackGate(
                        active.tiering.packAdmission(), active.scheduler, active.loop, this::admit);
        var context =
                new LaneContext(
                        active.clock,
                        active.scheduler,
                        id -> WritePath.of(active.topics.find(id)),
                        RemoteStorageConfig.NONE,
                        30_000,
                        LaneContext.Counters.in(new TestMetrics()));
        this.lanes =
                new ClientAppends.Lanes(
                        new Lane(context, WritePath.MEMBERS, null, this::call),
                        new Lane(
                                context,
                                WritePath.STORE,
                                new StorePlace(new Store(), context),
                                this::call),
                        new Lane(context, WritePath.JOURNAL, null, this::call));
        this.uploading = active.tiering.rewrites().add(this::upload, 6_000);
    }

    /** Returns true if the store is confirmed, after trying that if necessary. */
    public boolean confirmStore() {
        try {
            if (probe == null) {
                PackId put = writer.probe(true);
                intake.use(active.tiering.packAdmission().verify(put));
                probe = put;
            }
            return true;
        } catch (IOException | RefusedException _) {
            return false;
        }
    }

    public AppendStream connect() {
        return new ClientAppends(++clients, "test", active.loop, () -> {}, () -> lanes);
    }

    public void close() {
        closed = true;
        uploading.close();
        gate.close();
        intake.close();
        lanes.close(false);
    }

    private void later(Runnable task) {
        active.scheduler.schedule(
                () -> active.loop.execute(task),
                random.nextInt(6) == 0 ? random.nextLong(MAX_DELAY_NANOS) : 0);
    }

    /** A late frame holds the later ones back. */
    private void transmit(Queue<Runnable> wire, Runnable arrival) {
        wire.add(arrival);
        if (wire.size() == 1) {
            later(
                    () -> {
                        while (!closed && !wire.isEmpty()) {
                            wire.remove().run();
                        }
                    });
        }
    }

    private void call(Request request, NodeStream.Callback callback) {
        Append frame = Append.read(request.encode());
        Reply reply =
                new Reply() {
                    @Override
                    public void send(Body response) {
                        transmit(responses, () -> callback.completed(response.encode(), null));
                    }

                    @Override
                    public void refuse(Refusal refusal) {
                        transmit(
                                responses,
                                () -> callback.completed(Unpooled.EMPTY_BUFFER, refusal));
                    }
                };
        transmit(requests, () -> gate.accept(frame, reply));
    }

    private void admit(Append frame, Reply reply) {
        if (defect == Defect.FRAME_AFTER_REFUSAL) {
            ((long[]) field(intake, "nextNumbers"))[frame.lane()] = frame.number();
        }
        intake.accept(frame, reply);
        if (defect == Defect.MARKS_IGNORE_ADMITTED_FRAMES) {
            ((Map<?, ?>) field(active.tiering.packAdmission(), "pending")).clear();
        }
    }

    private static Object field(Object owner, String name) {
        try {
            Field field = owner.getClass().getDeclaredField(name);
            field.setAccessible(true);
            return field.get(owner);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(e.getMessage(), e);
        }
    }

    /** Takes time now and then, like a transaction's coordinator. */
    private CompletionStage<AppendGuard.Permit> enter() {
        var entered = new CompletableFuture<AppendGuard.Permit>();
        later(
                () ->
                        entered.complete(
                                new AppendGuard.Permit() {
                                    @Override
                                    public AppendStream.@Nullable Result check(
                                            AppendStream.Batch batch) {
                                        return null;
                                    }

                                    @Override
                                    public void appended(AppendStream.Batch batch) {}

                                    @Override
                                    public void leave() {}
                                }));
        return entered;
    }

    private CompletionStage<List<RemoteLog.Revision>> upload(List<Rewrite> rewrites) {
        try {
            var uploaded =
                    new Uploaded(
                            writer.upload(Upload.read(new Upload(rewrites).encode()).rewrites()));
            return random.nextInt(10) == 0
                    ? CompletableFuture.failedFuture(NodeStream.BROKEN.asException())
                    : CompletableFuture.completedFuture(
                            Uploaded.read(uploaded.encode()).revisions());
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private final class Store implements PackStore {
        @Override
        public boolean isReady() {
            return probe != null;
        }

        @Override
        public PackId put(byte[] content) throws IOException {
            if (probe == null) {
                throw new IOException("the store is not confirmed");
            }
            return writer.put(probe, content);
        }

        @Override
        public void failed(String why) {
            probe = null;
        }
    }
}
