// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.remote;

import io.mortise.kernel.compaction.CompactionPoint;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.partition.TieredLog;
import io.mortise.kernel.partition.settings.PartitionSettings;
import io.mortise.kernel.runtime.Stages;
import io.mortise.kernel.tier.RemoteRoot;
import io.mortise.kernel.topic.RetentionMode;
import io.mortise.spi.LogId;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.storage.LogExtent;
import io.mortise.spi.tiered.RemoteLog;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Changes the objects and the root of one partition. The rounds run one of its steps at a time. */
final class PartitionTask {
    private static final Logger LOG = LoggerFactory.getLogger(PartitionTask.class);
    private static final long MAX_RETRY_SECONDS = 8;

    /** After this many failures in a row, a cycle no longer waits for the partition. */
    private static final int MAX_FAILURES = 3;

    /**
     * A tail of more than this fraction of an object is uploaded, and not repeated in every backup.
     */
    private static final int TAIL_DIVISOR = 8;

    /** The same margin for the memory of an upload of stubs. */
    private static final int STUB_DIVISOR = 128;

    /** The size of a rewrite doubles while one takes less than this, and halves at twice that. */
    private static final long QUICK_REWRITE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /**
     * The limits of an upload with the bodies of its stubs.
     *
     * @param usualBytes what this node could rewrite itself
     * @param largeBytes what a broker node takes for a partition that is behind. It reads the packs
     *     and puts the objects of one upload in parallel
     */
    record Step(int usualBytes, int largeBytes) {}

    private interface Edit {
        RemoteLog.Revision write(RemoteLog remote, long epoch) throws IOException;
    }

    final TieredLog log;
    private final LogId id;
    private final TierEnvironment environment;
    private final RemoteAccess access;
    private final Claims claims;
    private final Garbage garbage;
    private final Rewrites rewrites;

    /** The local start that local retention asked for at the last check. */
    private long wantedLocalStart;

    /** The part of that whose objects the store was then seen to have. */
    private long confirmedEnd;

    private final ColdExpiry expiry = new ColdExpiry();
    private final ColdExpiry chosenExpiry = new ColdExpiry();

    /** The offset up to which records are uploaded even if they do not fill an object. */
    private long dueEnd;

    /** The {@link #dueEnd} that a cycle waits for, or -1 until the next check. */
    private long flushEnd;

    private boolean checkDue;
    private boolean awaitsCompaction;
    private int failures;
    private long retryNanos;

    /** The size for the next rewrite while the partition is behind, or 0. */
    private long catchUpBytes;

    private volatile @Nullable String problem;
    private volatile long caughtUpNanos;

    /** The stable end at {@link #caughtUpNanos}. */
    private long milestone;

    PartitionTask(
            TieredLog log,
            TierEnvironment environment,
            Claims claims,
            Garbage garbage,
            Rewrites rewrites) {
        this.rewrites = rewrites;
        this.log = log;
        this.id = log.info().logId();
        this.environment = environment;
        this.access = environment.access();
        this.claims = claims;
        this.garbage = garbage;
        this.caughtUpNanos = environment.clock().nanoTime();
    }

    PartitionKey key() {
        return new PartitionKey(id.topicId(), id.partition());
    }

    private RemoteRoot root() {
        return log.info().remoteRoot();
    }

    /** Returns why the last attempt has failed, or null. */
    @Nullable String problem() {
        return problem;
    }

    /** Returns the time from which the uploads that are due have been waiting. */
    long caughtUpNanos() {
        return caughtUpNanos;
    }

    /** Has the next visit apply both retentions. */
    void requestCheck() {
        checkDue = true;
    }

    /** Has the next visits upload what a backup should not contain. */
    void requestFlush(int objectBytes) {
        checkDue = true;
        failures = 0;
        flushEnd = -1;
        dueEnd = Math.max(dueEnd, log.rewriteEnd());
        if (!isRewrittenLocally() && log.unuploadedBytes() > objectBytes / TAIL_DIVISOR) {
            dueEnd = log.stableEnd();
        }
    }

    boolean isFlushed() {
        boolean uploaded =
                awaitsCompaction
                        || !log.uploads()
                        || root().end() >= Math.min(flushEnd, log.stableEnd());
        return failures >= MAX_FAILURES || (failures == 0 && flushEnd >= 0 && uploaded);
    }

    /**
     * Such a log uploads only what local retention evicts, because most of the rest will be
     * removed.
     */
    private boolean isRewrittenLocally() {
        return log.info().settings().compact() != null
                || RetentionMode.inForce(log.info().topic()) != RetentionMode.LIMITS;
    }

    /** Returns the offset up to which an upload is due, or 0. */
    private long uploadEnd(int objectBytes) {
        long from = root().end();
        long stable = log.stableEnd();
        long end = isRewrittenLocally() ? Math.min(dueEnd, stable) : stable;
        return log.uploads()
                        && from < end
                        && (from < dueEnd || log.wholeBytes(from, end) >= objectBytes)
                ? end
                : 0;
    }

    /** Returns true if the next upload may have stubs, which {@link Rewrites} limits. */
    boolean hasStubs() {
        return log.info().stubEnd() > root().end();
    }

    boolean isRewriteDue(int objectBytes) {
        return hasStubs() && failures == 0 && uploadEnd(objectBytes) > 0;
    }

    /**
     * Makes an upload due if it fills half an object, because other partitions are about to read
     * the same packs.
     */
    void joinRewrites(int objectBytes) {
        if (hasStubs() && log.wholeBytes(root().end(), log.rewriteEnd()) >= objectBytes / 2) {
            dueEnd = Math.max(dueEnd, root().end() + 1);
        }
    }

    /** Returns true if a visit would do something. Does no I/O. */
    boolean hasWork(int objectBytes) {
        long now = environment.clock().nanoTime();
        boolean uploadDue = uploadEnd(objectBytes) > 0;
        if (!uploadDue || root().end() >= milestone) {
            caughtUpNanos = now;
            milestone = Math.max(root().end() + 1, isRewrittenLocally() ? dueEnd : log.stableEnd());
        }
        if (failures > 0) {
            return now - retryNanos >= 0;
        }
        return checkDue
                || !followed(root()).equals(root())
                || (claims.held() != null && uploadDue && !awaitsCompaction);
    }

    /** Returns the memory that the next visit may use for an upload. */
    int uploadBytes(int objectBytes) {
        long bytes = log.localBytes(root().end(), Math.max(uploadEnd(objectBytes), root().end()));
        return Math.clamp(
                bytes + objectBytes / (hasStubs() ? STUB_DIVISOR : TAIL_DIVISOR),
                1,
                environment.uploadBytes());
    }

    /**
     * Applies retention and uploads once. The result never fails.
     *
     * @param lost null unless the operator has asked to give up lost packs
     */
    CompletableFuture<Boolean> visit(
            int objectBytes, int maxBytes, Step step, @Nullable LostRecords lost) {
        return environment
                .tasks()
                .inOrder(
                        this::discard,
                        this::follow,
                        this::expire,
                        this::follow,
                        this::trim,
                        () -> upload(objectBytes, maxBytes, step, lost),
                        this::confirm)
                .handle(
                        (_, failure) -> {
                            ended(failure);
                            return true;
                        });
    }

    private void ended(@Nullable Throwable failure) {
        if (failure == null) {
            checkDue = false;
            failures = 0;
            problem = null;
            return;
        }
        catchUpBytes = 0;
        problem = log + ": " + Tasks.describe(failure);
        retryNanos =
                environment.clock().nanoTime()
                        + TimeUnit.SECONDS.toNanos(Math.min(MAX_RETRY_SECONDS, failures));
        // An outage is logged once for all partitions.
        if (++failures == MAX_FAILURES
                && !(Stages.cause(failure) instanceof StoreUnavailableException)) {
            LOG.warn(
                    "Cannot update the object store; retrying. {}",
                    problem,
                    Tasks.ifUnexpected(failure));
        }
    }

    private CompletionStage<?> discard() {
        return log.info().tierSettings().discards()
                ? advance(done -> log.trimming().advanceStart(root().localStart(), done))
                : Tasks.done();
    }

    private static CompletionStage<?> advance(Consumer<Consumer<@Nullable Refusal>> deletion) {
        var result = new CompletableFuture<Boolean>();
        deletion.accept(
                refusal -> {
                    if (refusal == null) {
                        result.complete(true);
                    } else {
                        result.completeExceptionally(refusal.asException());
                    }
                });
        return result;
    }

    /**
     * Returns a root with the log's start offset, and without objects if none is needed any more.
     */
    private RemoteRoot followed(RemoteRoot root) {
        RemoteRoot next = root.advanceStart(log.committedStart());
        boolean discarded =
                log.info().tierSettings().discards()
                        && next.start() >= Math.max(next.localStart(), log.info().coldEnd());
        if (!discarded && next.hasRecords()) {
            return next.advanceLocalStart(log.lostLocalEnd());
        }
        boolean staysLocal =
                log.info().settings().compact() != null
                        && dueEnd <= next.start()
                        && !log.info().needsPacks();
        return staysLocal ? RemoteRoot.localOnlyAt(next.start()) : RemoteRoot.emptyAt(next.start());
    }

    private CompletionStage<?> follow() {
        RemoteRoot before = root();
        if (followed(before).equals(before)) {
            return Tasks.done();
        }
        if (before.isLocalOnly()) {
            log.restartCatchUp();
        }
        return access.commit(id, (_, root) -> followed(root))
                .thenRun(
                        () -> {
                            if (!root().manifest().equals(before.manifest())) {
                                listAtNextSweep();
                            }
                        });
    }

    private void listAtNextSweep() {
        garbage.addPrefix(StoreKeys.ofLog(log));
    }

    private CompletionStage<?> expire() throws IOException {
        if (!checkDue) {
            return Tasks.done();
        }
        long now = environment.clock().wallMillis();
        wantedLocalStart = log.uploads() ? log.local().wantedStart(now) : 0;
        dueEnd = Math.max(dueEnd, wantedLocalStart);
        wantedLocalStart =
                Math.max(
                        wantedLocalStart,
                        Math.min(log.rewriteEnd(), Math.max(dueEnd, root().end())));
        flushEnd = flushEnd < 0 ? dueEnd : flushEnd;
        // Retention needs no claim, which a full store may refuse.
        if (!access.store().isWritable()) {
            return Tasks.done();
        }
        RemoteRoot root = root();
        long localMillis = log.info().tierSettings().localRetentionMillis();
        if (log.uploads() && localMillis >= 0 && log.hasTimestampAfter(now)) {
            // The age of an object counts from its upload at the latest.
            wantedLocalStart =
                    Math.max(
                            wantedLocalStart,
                            access.open(id, root).endOfExpired(now - localMillis, 0));
        }
        RemoteLog remote = access.open(id, root);
        PartitionSettings settings = log.info().settings();
        long bytes = log.minimumBytes(root);
        long wanted = expiry.newStart(remote, root, settings, bytes, now);
        long chosen =
                wanted > root.start() && settings.defaultRetention()
                        ? chosenExpiry.newStart(
                                remote, root, settings.withChosenRetention(), bytes, now)
                        : wanted;
        long start = log.trimming().sparingBacklogs(wanted, chosen);
        return advance(done -> log.trimming().expireBelow(start, done));
    }

    private CompletionStage<?> trim() throws IOException {
        RemoteRoot root = root();
        return claims.held() != null
                        && root.manifest().hasObjects()
                        && root.manifest().oldestEnd() <= root.start()
                ? revise(
                        root,
                        root.end(),
                        log.leaderEpoch(),
                        (remote, epoch) -> remote.trim(root.start(), epoch))
                : Tasks.done();
    }

    private CompletionStage<?> upload(
            int objectBytes, int maxBytes, Step step, @Nullable LostRecords lost)
            throws IOException {
        int leaderEpoch = log.leaderEpoch();
        RemoteRoot root = root();
        long end = root.isLocalOnly() ? 0 : uploadEnd(objectBytes);
        awaitsCompaction = end > 0 && !log.mayUploadNow();
        // If the check has made a larger upload due, the next visit has the memory for it.
        if (end == 0
                || awaitsCompaction
                || claims.held() == null
                || (checkDue && uploadBytes(objectBytes) > 2 * maxBytes)) {
            return Tasks.done();
        }
        int usualBytes = Math.max(maxBytes, step.usualBytes);
        int wholeBytes =
                lost != null || step.largeBytes <= usualBytes
                        ? usualBytes
                        : Math.clamp(catchUpBytes, usualBytes, step.largeBytes);
        TieredLog.Upload range = log.readUpload(root, end, maxBytes, wholeBytes);
        if (!range.hasStubs()) {
            return replace(root, leaderEpoch, range);
        }
        long startNanos = environment.clock().nanoTime();
        return rewrite(root, leaderEpoch, range, wholeBytes > usualBytes, lost)
                .thenRun(
                        () ->
                                catchUpBytes =
                                        range.to() < end ? nextSize(wholeBytes, startNanos) : 0);
    }

    private long nextSize(int bytes, long startNanos) {
        long nanos = environment.clock().nanoTime() - startNanos;
        return nanos < QUICK_REWRITE_NANOS
                ? 2L * bytes
                : nanos < 2 * QUICK_REWRITE_NANOS ? bytes : bytes / 2;
    }

    private CompletionStage<?> rewrite(
            RemoteRoot base,
            int leaderEpoch,
            TieredLog.Upload range,
            boolean large,
            @Nullable LostRecords lost)
            throws IOException {
        Claims.Claim claim = claims.requireHeld();
        var rewrite =
                new Rewrite(
                        key(),
                        base.manifest(),
                        base.start(),
                        access.metadata().image().version(),
                        claim.epoch(),
                        range.from(),
                        range.to(),
                        Unpooled.wrappedBuffer(range.batches()));
        return rewrites.submit(rewrite, large, lost)
                .thenCompose(
                        result ->
                                environment
                                        .tasks()
                                        .inOrder(
                                                () -> {
                                                    requireObjects(
                                                            base.withManifest(
                                                                    result.revision().manifest(),
                                                                    range.to()),
                                                            range);
                                                    return commit(
                                                            claim,
                                                            base,
                                                            range.to(),
                                                            leaderEpoch,
                                                            result.revision());
                                                })
                                        .thenRun(
                                                () -> {
                                                    if (lost != null) {
                                                        lost.add(log.toString(), result.lost());
                                                    }
                                                }))
                .whenComplete(
                        (_, failure) -> {
                            if (failure != null) {
                                listAtNextSweep();
                            }
                        });
    }

    /**
     * A manifest that another node has put into a different store would cut off the whole history.
     */
    private void requireObjects(RemoteRoot revised, TieredLog.Upload range) throws IOException {
        if (access.open(id, revised).findMissing(range.from(), range.to()) != null) {
            throw new IOException("the store lacks an object that has just been uploaded");
        }
    }

    private CompletionStage<?> replace(RemoteRoot root, int leaderEpoch, TieredLog.Upload range)
            throws IOException {
        return revise(
                root,
                Math.max(root.end(), range.to()),
                leaderEpoch,
                (remote, epoch) ->
                        remote.replace(range.from(), range.to(), range.batches(), epoch));
    }

    /**
     * Writes a new version of the log, and commits it if the claim and the previous version are
     * still current.
     */
    private CompletionStage<?> revise(RemoteRoot base, long end, int leaderEpoch, Edit edit)
            throws IOException {
        Claims.Claim claim = claims.requireHeld();
        RemoteLog.Revision revision;
        try {
            revision = edit.write(access.open(id, base), claim.epoch());
        } catch (IOException | RuntimeException e) {
            listAtNextSweep();
            throw e;
        }
        return commit(claim, base, end, leaderEpoch, revision);
    }

    private CompletionStage<?> commit(
            Claims.Claim claim,
            RemoteRoot base,
            long end,
            int leaderEpoch,
            RemoteLog.Revision revision) {
        return access.commit(
                        id,
                        (image, root) -> {
                            if (!root.manifest().equals(base.manifest())
                                    || root.end() < base.end()
                                    || log.leaderEpoch() != leaderEpoch
                                    || root.isLocalOnly()
                                    || !claims.isCurrent(claim, image)) {
                                throw new RefusedException(
                                        Reason.BUSY,
                                        "the partition or the claim has changed during an upload");
                            }
                            return root.withManifest(revision.manifest(), end);
                        })
                .whenComplete(
                        (_, failure) -> {
                            if (failure != null || revision.dropsMore()) {
                                listAtNextSweep();
                            } else {
                                garbage.addKeys(revision.droppedKeys());
                            }
                        });
    }

    /**
     * Checks the objects whose local copy is about to go. One that is missing is uploaded again.
     */
    private CompletionStage<?> confirm() throws IOException {
        RemoteRoot root = root();
        long from = Math.max(confirmedEnd, root.localStart());
        long to = Math.min(wantedLocalStart, root.end());
        if (from >= to || claims.held() == null) {
            return Tasks.done();
        }
        LogExtent missing = access.open(id, root).findMissing(from, to);
        confirmedEnd = missing == null ? to : missing.baseOffset();
        if (missing == null) {
            return Tasks.done();
        }
        String loss =
                "the store has lost the object with the offsets %d to %d"
                        .formatted(missing.baseOffset(), missing.endOffset() - 1);
        if (Math.max(root.start(), missing.baseOffset()) < root.localStart()) {
            throw new IOException(loss);
        }
        LOG.warn("{}: {}, which are uploaded again. Run 'mortise remote check'", log, loss);
        return revise(
                root,
                missing.baseOffset(),
                log.leaderEpoch(),
                (remote, epoch) ->
                        remote.replace(
                                missing.baseOffset(),
                                Long.MAX_VALUE,
                                ByteBuffer.allocate(0),
                                epoch));
    }

    /** Takes one step of a compaction. */
    CompletionStage<?> compact(ColdCompaction compaction, int objectBytes) throws IOException {
        RemoteRoot root = root();
        TieredLog.Upload range = compaction.step(access.open(id, root), objectBytes);
        CompletionStage<?> step =
                range == null
                        ? Tasks.done()
                        : replace(root, log.leaderEpoch(), range).thenRun(compaction::replaced);
        return step.thenCompose(
                _ -> {
                    CompactionPoint reached = compaction.reached();
                    return reached == null
                            ? Tasks.done()
                            : access.commit(id, (_, now) -> now.withCompaction(reached));
                });
    }

    /** Returns the offset below which the local records are uploaded and no longer wanted. */
    long evictableEnd() {
        long end = Math.min(wantedLocalStart, confirmedEnd);
        return end <= root().localStart() || !log.uploads()
                ? 0
                : Math.min(end, environment.owner().recoveryOffset(id));
    }
}
