// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.replication;

import io.mortise.kernel.cluster.group.GroupLog;
import io.mortise.kernel.cluster.group.GroupLog.Position;
import io.mortise.kernel.cluster.group.GroupStatus;
import io.mortise.kernel.cluster.group.LocalLogStatus;
import io.mortise.kernel.cluster.group.LogGapException;
import io.mortise.kernel.cluster.group.MemberId;
import io.mortise.kernel.metadata.FeatureLevel;
import io.mortise.kernel.metadata.LocalMetadataLog;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.partition.Replica;
import io.mortise.kernel.partition.Replicas;
import io.mortise.kernel.partition.Replicas.Key;
import io.mortise.kernel.partition.core.DamagedRange;
import io.mortise.kernel.partition.core.Replication;
import io.mortise.kernel.runtime.Stages;
import io.mortise.spi.LogId;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.FileLayer;
import io.mortise.spi.runtime.Scheduler;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * Connects a node's metadata and logs to the group's log. Thread-safe.
 *
 * <pre>
 * OPENING --start--&gt; PASSIVE --elected--&gt; ACTIVE
 * OPENING --copy--&gt; COPYING
 * any role --deposed, failed or closed--&gt; ENDED
 * </pre>
 *
 * <p>An instance never continues after it has ended. The node then closes its logs, which discards
 * their uncommitted batches and all state that was built on them, and creates a new instance that
 * applies entries from the checkpoint. If the node lacks what the group's log no longer has, the
 * new instance copies it from another node and ends in turn.
 */
public final class Replicator implements Replication, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Replicator.class);
    private static final long LEASE_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** The part that a node plays in its cluster. */
    public enum Role {
        /** The node opens its logs and is not in the group yet. */
        OPENING,
        /** The node copies logs from another node, and is not in the group. */
        COPYING,
        /** The node applies the entries of another node. */
        PASSIVE,
        /** The node is the leader. */
        ACTIVE,
        /** The node neither proposes nor applies entries, and must be reopened. */
        ENDED;

        boolean canChangeTo(Role next) {
            return switch (this) {
                case OPENING -> next == COPYING || next == PASSIVE || next == ENDED;
                case PASSIVE -> next == ACTIVE || next == ENDED;
                case COPYING, ACTIVE -> next == ENDED;
                case ENDED -> false;
            };
        }
    }

    /** Is notified of role changes, each at most once. Called on any thread, and must not block. */
    public interface Listener {
        /** Called when the node must promote its logs and start serving clients. */
        void elected(long term);

        /** Called when the node must be reopened. Not called for {@link #close}. */
        void ended(String why);

        /** Called when a copy is complete, and the node must be reopened to join the group. */
        void copied();
    }

    private final ReplicationOptions options;
    private final Clock clock;
    private final Scheduler scheduler;
    private final Consumer<EntryProposer> threads;
    private final Listener listener;
    private final Replicas replicas = new Replicas(this);
    private final Checkpointer checkpointer;

    /** The checkpoint from which this instance has applied entries. */
    private final Checkpoint initial;

    private final ReplicatedMetadataLog metadataLog;
    private final Metadata metadata;
    private final EntryApplier applier;
    private final CopySource copySource;
    private final UnappliedBatches.Cache unapplied = new UnappliedBatches.Cache();
    private final ReplicaFaults faults;
    private final boolean copying;
    private final Set<Key> suspended;

    /** Held while a checkpoint is prepared, so that none is written after {@link #close}. */
    private final ReentrantLock checkpointing = new ReentrantLock();

    /** The progress before each metadata entry that the leader has yet to store, oldest first. */
    private final Queue<Progress> unstoredMetadata = new ConcurrentLinkedQueue<>();

    private volatile Role role = Role.OPENING;
    private volatile @Nullable GroupLog group;
    private volatile @Nullable EntryProposer proposer;
    private volatile Set<Integer> preferredSuccessors = Set.of();
    private volatile List<Registration> tasks = List.of();
    private volatile LongSupplier orderStamp = () -> 0;
    private volatile @Nullable String fullDisk;
    private volatile Map<String, String> fullEngines = Map.of();
    private volatile LongConsumer commitListener = _ -> {};
    private volatile Runnable damageListener = () -> {};
    private volatile Runnable leaderListener = () -> {};
    private volatile @Nullable ReplicaCopy copy;
    private volatile boolean sealed;

    /** The problem of a log that must be copied before this node can join, or null. */
    private volatile @Nullable String incompleteLog;

    /** When the current entry began to wait for a log, or null if it does not wait. */
    private volatile @Nullable Long waitingSinceNanos;

    /**
     * Reads the checkpoint and opens the metadata. May block.
     *
     * @param files the folder of the cluster's files
     * @param local this node's metadata log, not yet started
     * @param faults shared by all instances of this node
     * @param threads starts a dedicated thread that runs the given proposer until it returns
     */
    public Replicator(
            ReplicationOptions options,
            FileLayer files,
            LocalMetadataLog local,
            ReplicaFaults faults,
            Clock clock,
            Scheduler scheduler,
            RandomGenerator random,
            Consumer<EntryProposer> threads,
            Listener listener)
            throws IOException {
        this.options = options;
        this.clock = clock;
        this.scheduler = scheduler;
        this.threads = threads;
        this.listener = listener;
        this.faults = faults;
        this.checkpointer = new Checkpointer(files, replicas, options, clock);
        this.initial = checkpointer.written();
        this.suspended = faults.writes().suspendAtOpening(clock.nanoTime());
        this.applier =
                new EntryApplier(
                        new ReplicaOperations(replicas, suspended, this::applyMetadata),
                        initial.progress());
        this.metadataLog =
                new ReplicatedMetadataLog(local, () -> metadata().image().version(), this::submit);
        this.metadata = Metadata.open(metadataLog, scheduler, random);
        this.copySource =
                new CopySource(
                        replicas, metadata, checkpointer, options.entryBytes(), random.nextLong());
        this.copying = faults.takeCopyRequest();
    }

    /** Returns the replicated metadata, which the caller must close after this object. */
    public Metadata metadata() {
        return metadata;
    }

    /** Returns the registry that this node's log host must fill. */
    public Replicas replicas() {
        return replicas;
    }

    /**
     * Joins the group, unless this node {@link #isCopying}. Call it when every log has been opened
     * or has failed to open. A node that lacks committed records ends instead, to copy them. May
     * block.
     *
     * @param log taken by this object, also if the call fails
     * @throws IOException if a log or the group's log cannot be opened
     */
    public void start(GroupLog log) throws IOException {
        group = log;
        String incomplete = incompleteness();
        if (incomplete != null) {
            endForCopy(incomplete);
            return;
        }
        for (Replica replica : replicas.all()) {
            String unavailable = replica.unavailable();
            // An engine that refuses to create a log does so on every node, and all must still
            // start.
            boolean refused = replica.hasFailedToOpen() && checkpointed(replica.id()).end() == 0;
            if (unavailable != null && !refused && !isSuspended(replica.id())) {
                throw new IOException(unavailable);
            }
        }
        if (transitionTo(Role.PASSIVE)) {
            try {
                initial.resume(log, new GroupEvents());
            } catch (LogGapException gap) {
                faults.logHasGap();
                endForCopy(String.valueOf(gap.getMessage()));
                return;
            }
            // Separate tasks, so that a hanging disk does not suspend the timeouts.
            tasks =
                    List.of(
                            scheduler.repeat(this::checkTimeouts, 5 * TICK_NANOS),
                            scheduler.repeat(this::checkpoint, TICK_NANOS));
        }
    }

    /** Describes what the replica lacks although its checkpoint covers it, or returns null. */
    private @Nullable String incompleteness() {
        // A checkpoint of release 0.6.0 has no version, but its partitions imply some metadata.
        long neededVersion =
                Math.max(initial.metadataVersion(), initial.ranges().isEmpty() ? 0 : 1);
        return metadata.image().version() < neededVersion
                ? "its metadata is missing entries that its checkpoint covers"
                : incompleteLog;
    }

    /**
     * Returns the means to apply entries in place of {@link #start}.
     *
     * @throws RefusedException if the replica is incomplete or a log is not open
     */
    public OfflineReplay replayOffline() {
        String incomplete = incompleteness();
        if (incomplete != null) {
            throw new RefusedException(
                    Reason.CORRUPT,
                    "this node's data is incomplete: "
                            + incomplete
                            + ". Recover another node, or restore a backup");
        }
        if (replicas.all().stream().anyMatch(it -> it.unavailable() != null)) {
            throw new RefusedException(
                    Reason.STORAGE_UNAVAILABLE,
                    "this node cannot be recovered while logs are unavailable: "
                            + replicas.describeStall());
        }
        return new OfflineReplay(applier, checkpointer, replicas, metadata);
    }

    // Copies.

    /** Starts the copy of a node that {@link #isCopying}, in place of {@link #start}. */
    public void copy(ReplicaCopy.Sources sources, GroupLog log) {
        if (transitionTo(Role.COPYING)) {
            var created =
                    new ReplicaCopy(
                            sources,
                            new StandbyVoter(log, scheduler),
                            replicas,
                            metadataLog,
                            checkpointer,
                            faults,
                            options,
                            clock,
                            scheduler,
                            this::copyEnded);
            copy = created;
            created.start();
        }
    }

    private void copyEnded(@Nullable String failure) {
        if (failure != null) {
            failed(failure);
        } else if (end()) {
            listener.copied();
        }
    }

    private void endForCopy(String why) {
        if (end()) {
            faults.requestCopy();
            listener.ended(why);
        }
    }

    /** Describes the progress of this node's copy, or returns null if it does not copy. */
    public @Nullable String copyProgress() {
        ReplicaCopy running = copy;
        return running == null ? null : running.progress();
    }

    /** Returns the response to a request of a node that copies this one. May block. */
    public byte[] serveCopy(byte[] request) {
        GroupLog log = group;
        return copying
                ? CopyProtocol.refusal(new Refusal(Reason.BUSY, "it is copying logs itself"))
                : copySource.respond(
                        request,
                        role == Role.ACTIVE && log != null && log.voters().ids().size() == 1);
    }

    /** Describes damaged records of this node, or returns null if none are known. */
    public @Nullable String damage() {
        return faults.describeDamage(replicas);
    }

    /** Returns true if a log of this node has known damage at or after an offset. */
    public boolean isDamaged(LogId id, long offset) {
        return faults.isDamaged(Key.of(id), offset);
    }

    /** Names the logs that are {@linkplain #isSuspended suspended}, or returns null. */
    public @Nullable String suspendedLog() {
        List<Replica> logs =
                suspended.stream().map(replicas::find).filter(Objects::nonNull).toList();
        return switch (logs.size()) {
            case 0 -> null;
            case 1 -> logs.getFirst().toString();
            default -> logs.getFirst() + " and " + (logs.size() - 1) + " more";
        };
    }

    /** Makes a passive node reopen to copy its damaged logs or to retry its suspended ones. */
    public void repair() {
        if (role != Role.PASSIVE) {
            return;
        }
        String damage = damage();
        String unwritable = suspendedLog();
        if (damage != null && faults.tryRepair(clock.nanoTime())) {
            endForCopy("it repairs " + damage);
        } else if (unwritable != null && faults.writes().tryRetry(clock.nanoTime())) {
            failed("it tries again to write " + unwritable);
        }
    }

    public Role role() {
        return role;
    }

    public GroupStatus status() {
        GroupLog log = group;
        return log == null ? GroupStatus.UNKNOWN : log.status();
    }

    public LocalLogStatus localStatus() {
        GroupLog log = group;
        return log == null ? LocalLogStatus.UNKNOWN : log.localStatus();
    }

    /** Returns the index of the last entry that this node has applied, or -1. */
    public long appliedIndex() {
        return applier.progress().position().index();
    }

    /**
     * Returns the batches that this node has in its Raft log, but has not applied. May block.
     *
     * @throws IOException if this node is not a passive member of its group now
     */
    public UnappliedBatches unappliedBatches() throws IOException {
        GroupLog log = group;
        if (role != Role.PASSIVE || log == null) {
            throw new IOException("it is opening or copying its logs");
        }
        return unapplied.read(log, applier.progress());
    }

    /** Returns the index of the last entry that the checkpoint covers, or -1. */
    public long checkpointIndex() {
        return checkpointer.written().progress().position().index();
    }

    /**
     * Makes all later entries carry the append order's clock.
     *
     * @return the highest clock that an earlier leader has committed; the caller must advance its
     *     own beyond that before the first append
     */
    public long trackOrder(LongSupplier issued) {
        orderStamp = issued;
        return applier.progress().orderStamp();
    }

    /** Sets the listener for the nanoseconds that each of the leader's entries took to commit. */
    public void onCommit(LongConsumer handler) {
        commitListener = handler;
    }

    /** Sets the listener for {@link #damaged}, which must call {@link #failed} to stop a leader. */
    public void onDamage(Runnable handler) {
        damageListener = handler;
    }

    /** Sets the task that runs on the scheduler when {@link #status} may name another leader. */
    public void onLeaderChange(Runnable handler) {
        leaderListener = handler;
    }

    /** Sets the message with which clients' records are refused, or null if no disk is full. */
    public void reportFullDisk(@Nullable String message) {
        fullDisk = message;
    }

    /** Sets the messages with which records are refused, by engine. Only the leader calls this. */
    public void reportFullEngines(Map<String, String> messages) {
        if (!fullEngines.keySet().containsAll(messages.keySet())) {
            replicas.all().forEach(Replica::releaseLostRecords);
        }
        fullEngines = Map.copyOf(messages);
    }

    /**
     * Returns true if no other node can be the leader, and false if this one's leadership has
     * ended. Blocks while that is unknown, which the group decides within a few election timeouts.
     */
    public boolean awaitLease() {
        for (GroupLog log = group; role == Role.ACTIVE && log != null; ) {
            if (log.hasLease()) {
                return true;
            }
            LockSupport.parkNanos(this, LEASE_POLL_NANOS);
        }
        return false;
    }

    /**
     * Returns an index at or after every acknowledged entry, or 0 if another node may be the
     * leader. Does not block.
     */
    public long confirmedIndex() {
        GroupLog log = group;
        if (role != Role.ACTIVE || log == null) {
            return 0;
        }
        GroupStatus status = log.status();
        return log.hasLease() ? status.commitIndexes().getOrDefault(status.leader(), 0L) : 0;
    }

    /** Refuses all further changes of the metadata, because another site continues it. */
    public void seal() {
        sealed = true;
    }

    /** Returns true unless this node is the leader and has operations that are not committed. */
    public boolean isIdle() {
        EntryProposer current = proposer;
        return role != Role.ACTIVE
                || current == null
                || (current.isIdle() && unstoredMetadata.isEmpty());
    }

    // Replication.

    @Override
    public long term() {
        EntryProposer current = proposer;
        return role == Role.ACTIVE && current != null ? current.term() : NO_TERM;
    }

    @Override
    public Range checkpointed(LogId id) {
        return initial.range(Key.of(id));
    }

    @Override
    public long deletableEnd(LogId id) {
        return checkpointer.written().range(Key.of(id)).start();
    }

    @Override
    public boolean isCopying() {
        return copying;
    }

    @Override
    public void incomplete(String why) {
        incompleteLog = why;
        if (role != Role.OPENING) {
            endForCopy(why);
        }
    }

    @Override
    public void batchesSequenced() {
        EntryProposer current = proposer;
        if (current != null) {
            current.wake();
        }
    }

    @Override
    public CompletionStage<Void> proposeStart(LogId id, long offset) {
        return submit(Operations.start(Key.of(id), offset));
    }

    @Override
    public void proposeThinning(LogId id, Range range, long[] needed) {
        submit(Operations.thinning(Key.of(id), range, needed));
    }

    @Override
    public boolean announcesCompactions() {
        return metadata.featureLevel().includes(FeatureLevel.SAFE_DEFAULTS);
    }

    @Override
    public void proposeCompaction(LogId id, long end) {
        submit(Operations.compaction(Key.of(id), end));
    }

    private CompletionStage<Void> submit(ByteBuffer operation) {
        EntryProposer current = proposer;
        return current == null || sealed
                ? CompletableFuture.failedFuture(notLeader())
                : current.submit(operation);
    }

    private static RefusedException notLeader() {
        return new RefusedException(
                Reason.NOT_LEADER, "this node is not the leader of its cluster");
    }

    @Override
    public @Nullable String fullDisk() {
        return fullDisk;
    }

    @Override
    public @Nullable String fullEngine(String engine) {
        return fullEngines.get(engine);
    }

    @Override
    public void writeFailed(LogId id) {
        faults.writes().add(Key.of(id));
    }

    @Override
    public boolean isSuspect(LogId id) {
        return faults.writes().hasFailedBeforeOpening(Key.of(id));
    }

    @Override
    public boolean isSuspended(LogId id) {
        return suspended.contains(Key.of(id));
    }

    @Override
    public void damaged(DamagedRange range) {
        faults.add(range);
        damageListener.run();
    }

    @Override
    public void failed(String why) {
        if (end()) {
            listener.ended(why);
        }
    }

    // Roles.

    /** Changes the role. Returns false if the transition is not allowed, because it lost a race. */
    private synchronized boolean transitionTo(Role next) {
        if (!role.canChangeTo(next)) {
            return false;
        }
        LOG.debug("The replication changes from {} to {}", role, next);
        role = next;
        return true;
    }

    /** Stops proposing and applying. Returns false if that has happened before. */
    private boolean end() {
        if (!transitionTo(Role.ENDED)) {
            return false;
        }
        EntryProposer current = proposer;
        if (current != null) {
            current.stop(notLeader());
            // The callers of failed operations must not run under a lock of the group.
            scheduler.execute(current::failCommandsIfStopped);
        }
        return true;
    }

    private synchronized @Nullable EntryProposer becomeActive(long term) {
        GroupLog log = group;
        if (role != Role.PASSIVE || log == null) {
            return null;
        }
        var created =
                new EntryProposer(
                        log,
                        replicas,
                        options,
                        clock,
                        term,
                        () -> orderStamp.getAsLong(),
                        this::failed);
        proposer = created;
        transitionTo(Role.ACTIVE);
        return created;
    }

    /**
     * Applies a committed metadata entry. On the leader that happens in a separate task, because
     * listeners and the callers of commands may wait for an append, which only the applying thread
     * can commit. The order holds, since the next entry is proposed only after this one is applied.
     */
    private void applyMetadata(byte[] entry) {
        if (proposer == null) {
            storeMetadata(entry);
            return;
        }
        unstoredMetadata.add(applier.progress());
        metadataLog.completeProposalAfter(
                CompletableFuture.runAsync(() -> storeOnLeader(entry), scheduler::execute));
    }

    private void storeOnLeader(byte[] entry) {
        if (role == Role.ENDED) {
            throw notLeader(); // the logs are closing, and the next opening applies the entry
        }
        try {
            storeMetadata(entry);
            unstoredMetadata.remove();
        } catch (RuntimeException e) {
            failed("its metadata cannot be stored: " + Stages.cause(e).getMessage());
            throw e;
        }
    }

    /** Returns the point up to which all entries are applied and their metadata is stored. */
    private Progress storedProgress() {
        Progress applied = applier.progress();
        Progress beforeMetadata = unstoredMetadata.peek();
        return beforeMetadata == null ? applied : beforeMetadata;
    }

    private void storeMetadata(byte[] entry) {
        metadataLog.applyCommitted(entry);
        String fault = metadata.fault();
        if (fault != null) {
            throw new IllegalStateException(fault);
        }
    }

    private final class GroupEvents implements GroupLog.Listener {
        @Override
        public boolean apply(Position position, ByteBuffer entry) {
            EntryProposer own = proposer;
            if (own != null && position.term() != own.term()) {
                failed("another node became the leader in term " + position.term());
            }
            if (role == Role.ENDED) {
                return true;
            }
            try {
                return applyEntry(position, entry.slice(), own);
            } catch (RuntimeException | OutOfMemoryError e) {
                Throwable cause = Stages.cause(e);
                LOG.error("Cannot apply entry {} of the cluster's log", position.index(), cause);
                String why =
                        "entry " + position.index() + " cannot be applied: " + cause.getMessage();
                if (own == null && cause instanceof ReplicaMismatchException mismatch) {
                    if (mismatch.log() != null) {
                        faults.diverged(replicas, String.valueOf(mismatch.getMessage()));
                    }
                    endForCopy(why);
                } else {
                    failed(why);
                }
                return true;
            }
        }

        private boolean applyEntry(
                Position position, ByteBuffer entry, @Nullable EntryProposer own) {
            EntryHeader header = EntryHeader.read(entry);
            EntryApplier.Outcome outcome = applier.apply(position, header, entry);
            if (outcome == EntryApplier.Outcome.WAITING) {
                if (waitingSinceNanos == null) {
                    waitingSinceNanos = clock.nanoTime();
                }
                return false;
            }
            waitingSinceNanos = null;
            if (own != null && outcome == EntryApplier.Outcome.APPLIED) {
                commitListener.accept(own.ageNanos(header.sequence()));
                own.applied(header.sequence());
            } else if (own != null && header.term() == own.term()) {
                failed("the group lost an entry of this leader");
            }
            return true;
        }

        @Override
        public void elected(long term) {
            EntryProposer created = becomeActive(term);
            if (created != null) {
                threads.accept(created);
                listener.elected(term);
            }
        }

        @Override
        public void leaderChanged() {
            scheduler.execute(leaderListener);
        }

        @Override
        public void votersCommitted(Set<MemberId> voters) {
            applier.votersCommitted(voters);
        }

        @Override
        public void behind(String why) {
            endForCopy(why);
        }

        @Override
        public void ended(String why) {
            failed(why);
        }
    }

    // Timeouts and checkpoints.

    private void checkTimeouts() {
        EntryProposer own = proposer;
        if (own != null && own.stalledNanos() > options.commitTimeoutNanos()) {
            failed("no entry was committed for " + seconds(options.commitTimeoutNanos()) + " s");
        }
        Long since = waitingSinceNanos;
        if (since != null && clock.nanoTime() - since > options.applyTimeoutNanos()) {

            failed(
                    "an entry has waited "
                            + seconds(options.applyTimeoutNanos())
                            + " s for the local logs: "
                            + replicas.describeStall());
        }
    }

    private static long seconds(long nanos) {
        return TimeUnit.NANOSECONDS.toSeconds(nanos);
    }

    private void checkpoint() {
        checkpointing.lock();
        try {
            GroupLog log = group;
            if (role != Role.ENDED && log != null) {
                if (suspendedLog() == null
                        && checkpointer.advance(
                                storedProgress(),
                                metadata.image().version(),
                                applier.appliedBytes())) {
                    faults.writes().clear();
                }
                log.purge(checkpointer.written().progress().position());
            }
        } catch (IOException e) {
            failed("its checkpoint cannot be written: " + e.getMessage());
        } finally {
            checkpointing.unlock();
        }
    }

    /** Sets the nodes to which the leadership is offered first. */
    public void preferSuccessors(Set<Integer> nodeIds) {
        preferredSuccessors = nodeIds;
    }

    /**
     * Hands the leadership to another node, if the group still has this one as leader. May block.
     */
    public void handOver() {
        GroupLog log = group;
        if (log != null) {
            log.transferLeadership(preferredSuccessors);
        }
    }

    /**
     * Leaves the group. A leader first hands its leadership to another node. Batches that are not
     * committed by then have an unknown outcome. May block.
     */
    @Override
    public void close() throws IOException {
        end();
        try (GroupLog _ = group;
                ReplicaCopy _ = copy) {
            handOver();
        } finally {
            stopTasks();
        }
    }

    /** Waits for a checkpoint in progress, so that none is written after the node has reopened. */
    private void stopTasks() {
        checkpointing.lock();
        try {
            tasks.forEach(Registration::close);
        } finally {
            checkpointing.unlock();
        }
    }
}
