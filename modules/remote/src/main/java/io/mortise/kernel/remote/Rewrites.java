// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.remote;

import io.mortise.kernel.record.StoredPrefix;
import io.mortise.spi.Registration;
import io.mortise.spi.runtime.Scheduler;
import io.mortise.spi.tiered.RemoteLog;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Distributes the uploads of stubs among the broker nodes. One request has adjacent partitions,
 * whose bodies are adjacent in each pack. This node makes an upload itself if no other is ready, or
 * one has failed. Thread-safe.
 */
public final class Rewrites {
    private static final Logger LOG = LoggerFactory.getLogger(Rewrites.class);

    /** The time in which the visits of a round submit their uploads. */
    private static final long GATHER_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final long TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(2);
    private static final int MAX_REQUEST_BYTES = 40 << 20;
    private static final int MAX_REQUESTS = 8;

    /** A broker node that makes uploads. */
    public interface Uploader {
        /** Returns one revision for each rewrite. Does not block. */
        CompletionStage<List<RemoteLog.Revision>> upload(List<Rewrite> rewrites);
    }

    /** The new version of a log, and the offsets that it has without their records. */
    record Result(RemoteLog.Revision revision, List<LostRecords.Range> lost) {}

    private record Job(
            Rewrite rewrite,
            int bytes,
            boolean large,
            @Nullable LostRecords lost,
            CompletableFuture<Result> result) {}

    private static final class Node {
        /** Null for this node. */
        final @Nullable Uploader uploader;

        final long requestBytes;
        final int maxRequests;
        int freeRequests;

        Node(@Nullable Uploader uploader, long memoryBytes) {
            this.uploader = uploader;
            this.requestBytes = Math.min(memoryBytes, MAX_REQUEST_BYTES);
            this.maxRequests = Math.clamp(memoryBytes / MAX_REQUEST_BYTES, 1, MAX_REQUESTS);
            this.freeRequests = maxRequests;
        }

        /** Returns the number of requests whose memory a job takes. */
        int requestsFor(Job job) {
            return uploader == null
                    ? 1
                    : Math.clamp(Math.ceilDiv(job.bytes, requestBytes), 1, Integer.MAX_VALUE);
        }
    }

    private final RemoteAccess access;
    private final Scheduler scheduler;
    private final Garbage garbage;
    private final Node self;

    // Guarded by this.
    private final List<Node> nodes = new ArrayList<>();
    private final Queue<Job> forAnyNode = newQueue();
    private final Queue<Job> forSelf = newQueue();
    private boolean gathering;

    Rewrites(TierEnvironment environment, Garbage garbage) {
        this.access = environment.access();
        this.scheduler = environment.scheduler();
        this.garbage = garbage;
        this.self = new Node(null, environment.uploadBytes());
    }

    private static Queue<Job> newQueue() {
        return new PriorityQueue<>(
                Comparator.comparing(it -> it.rewrite.partition(), Rewrite.PACK_ORDER));
    }

    /**
     * Gives uploads of up to {@code memoryBytes} at a time to a node, until the result is closed.
     */
    public synchronized Registration add(Uploader uploader, long memoryBytes) {
        var node = new Node(uploader, memoryBytes);
        nodes.add(node);
        return () -> remove(node);
    }

    private synchronized void remove(Node node) {
        nodes.remove(node);
    }

    /** Returns the size of an upload that each broker node can make, or 0 if there is none. */
    synchronized int maxLargeBytes() {
        return nodes.stream()
                .mapToInt(it -> Math.toIntExact(it.maxRequests * it.requestBytes))
                .min()
                .orElse(0);
    }

    /**
     * Queues an upload.
     *
     * @param large true if it exceeds this node's memory, so that it fails without a broker node
     */
    synchronized CompletionStage<Result> submit(
            Rewrite rewrite, boolean large, @Nullable LostRecords lost) {
        var job =
                new Job(
                        rewrite,
                        StoredPrefix.wholeBytesOf(rewrite.batches()),
                        large,
                        lost,
                        new CompletableFuture<>());
        (lost != null ? forSelf : forAnyNode).add(job);
        if (!gathering) {
            gathering = true;
            scheduler.schedule(this::dispatch, GATHER_NANOS);
        }
        return job.result;
    }

    private synchronized void dispatch() {
        gathering = false;
        long share = forAnyNode.stream().mapToLong(Job::bytes).sum() / Math.max(1, nodes.size());
        for (int busy = 0; busy < nodes.size(); ) {
            Collections.rotate(nodes, 1);
            busy = start(nodes.getFirst(), forAnyNode, share) ? 0 : busy + 1;
        }
        start(self, forSelf.isEmpty() && nodes.isEmpty() ? forAnyNode : forSelf, Long.MAX_VALUE);
    }

    private boolean start(Node node, Queue<Job> waiting, long shareBytes) {
        while (node.uploader != null
                && !waiting.isEmpty()
                && node.requestsFor(waiting.element()) > node.maxRequests) {
            forSelf.add(waiting.remove()); // That node has a smaller heap than this one.
        }
        if (waiting.isEmpty() || node.freeRequests < node.requestsFor(waiting.element())) {
            return false;
        }
        List<Job> jobs = new ArrayList<>();
        long bytes = 0;
        do {
            jobs.add(waiting.remove());
            bytes += jobs.getLast().bytes;
        } while (!waiting.isEmpty()
                && bytes < shareBytes
                && bytes + waiting.element().bytes <= node.requestBytes);
        node.freeRequests -= node.requestsFor(jobs.getFirst());
        Uploader uploader = node.uploader;
        scheduler.execute(
                uploader == null ? () -> runHere(jobs) : () -> delegate(node, uploader, jobs));
        return true;
    }

    private void delegate(Node node, Uploader uploader, List<Job> jobs) {
        CompletableFuture<List<RemoteLog.Revision>> answer =
                uploader.upload(jobs.stream().map(Job::rewrite).toList()).toCompletableFuture();
        Registration timeout =
                scheduler.schedule(
                        () ->
                                answer.completeExceptionally(
                                        new IOException("it has not answered in time")),
                        TIMEOUT_NANOS);
        var _ =
                answer.whenCompleteAsync(
                        (revisions, failure) -> {
                            timeout.close();
                            if (failure == null) {
                                for (int i = 0; i < jobs.size(); i++) {
                                    jobs.get(i)
                                            .result
                                            .complete(new Result(revisions.get(i), List.of()));
                                }
                            } else {
                                LOG.debug(
                                        "An upload of a broker node has failed; repeating it here",
                                        failure);
                                jobs.forEach(
                                        it ->
                                                garbage.addPrefix(
                                                        StoreKeys.ofPartition(
                                                                it.rewrite.partition().topic(),
                                                                it.rewrite.partition().index())));
                            }
                            ended(node, jobs, failure != null);
                        },
                        scheduler::execute);
    }

    private void runHere(List<Job> all) {
        all.stream()
                .filter(Job::large)
                .forEach(
                        it ->
                                it.result.completeExceptionally(
                                        new IOException(
                                                "a broker node has not completed an upload")));
        List<Job> jobs = all.stream().filter(it -> !it.large).toList();
        try {
            List<JoinedBatches> joined =
                    Rewrite.join(access, jobs.stream().map(Job::rewrite).toList());
            access.tasks.forEach(
                    IntStream.range(0, jobs.size()).boxed().toList(),
                    Rewrite.PARALLEL,
                    i -> write(jobs.get(i), joined.get(i)));
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            jobs.forEach(it -> it.result.completeExceptionally(e));
        }
        ended(self, all, false);
    }

    private void write(Job job, JoinedBatches joined) {
        try {
            job.result.complete(
                    new Result(
                            job.rewrite.upload(access, joined, job.lost),
                            joined.lost().stream()
                                    .map(
                                            it ->
                                                    new LostRecords.Range(
                                                            it.baseOffset(), it.endOffset()))
                                    .toList()));
        } catch (IOException e) {
            job.result.completeExceptionally(e);
        }
    }

    private synchronized void ended(Node node, List<Job> jobs, boolean repeat) {
        node.freeRequests += node.requestsFor(jobs.getFirst());
        if (repeat) {
            forSelf.addAll(jobs);
        }
        if (!gathering) {
            dispatch();
        }
    }
}
