// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.engine;

import io.mortise.kernel.directory.LogDirectory;
import io.mortise.kernel.partition.core.LogStateMachine;
import io.mortise.kernel.partition.core.PartitionContext;
import io.mortise.kernel.partition.core.Replication;
import io.mortise.kernel.partition.engine.GenerationChain.Link;
import io.mortise.kernel.partition.settings.Generation;
import io.mortise.kernel.partition.settings.PartitionInfo;
import io.mortise.kernel.partition.settings.PartitionSettings;
import io.mortise.spi.Durability;
import io.mortise.spi.LogId;
import io.mortise.spi.RefusedException;
import io.mortise.spi.storage.CorruptLogException;
import io.mortise.spi.storage.LogConfig;
import io.mortise.spi.storage.LogStorage;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Opens, creates and deletes the logs that make up one partition. A log is recorded in the
 * partition's {@link GenerationFile} before it receives appends, and is marked for deletion there
 * before it is deleted. A crash therefore leaves either the old or the new chain of logs.
 *
 * <p>Unless stated otherwise, the methods run under the lock of {@code LogControl} and may block.
 */
public final class Generations {
    private static final Logger LOG = LoggerFactory.getLogger(Generations.class);

    private final PartitionContext context;
    private final EngineFinder engines;
    private final LogLocation location;
    private final PartitionInfo log;
    private final LogId id;
    private final GenerationFile file;

    /** The contents of the generation file, or null if they are unknown. */
    private volatile @Nullable GenerationList list;

    /** True if this process wrote the list. One that was only read may not be durable yet. */
    private boolean saved;

    /** The log that a move is filling. It is listed as doomed, but must not be deleted. */
    private @Nullable Link copy;

    public Generations(PartitionInfo log, PartitionContext context, EngineFinder engines) {
        this.engines = engines;
        this.location = new LogLocation(log);
        this.context = context;
        this.log = log;
        this.id = log.logId();
        this.file = new GenerationFile(context.files(), id);
    }

    // Queries.

    /**
     * Returns the id of the directory that stores the partition, or null until it is determined.
     */
    public @Nullable String directoryId() {
        return location.directoryId();
    }

    /** Returns true if the partition uses or may use {@code engine}. Thread-safe. */
    public boolean mayUse(String engine) {
        GenerationList known = list;
        return known == null
                || known.uses(engine)
                || log.settings().engine().equals(engine)
                || PartitionSettings.of(log.topic()).engine().equals(engine);
    }

    /** Returns true if the partition cannot be read without {@code engine}. Thread-safe. */
    public boolean needs(String engine) {
        GenerationList known = list;
        if (known == null) {
            return log.settings().engine().equals(engine);
        }
        for (var generation : known.live()) { // A stream is too slow for scans of all partitions.
            if (generation.engine().equals(engine)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the engine of each generation that has records. Thread-safe. */
    public Stream<String> neededEngines() {
        GenerationList known = list;
        return known == null
                ? Stream.of(log.settings().engine())
                : known.live().stream().map(it -> it.engine());
    }

    /** Returns true if the list in memory is known to match the file. */
    public boolean known() {
        return list != null;
    }

    private GenerationList list() throws IOException {
        GenerationList known = list;
        if (known == null) {
            known = stored();
            remember(known);
        }
        return known;
    }

    private GenerationList stored() throws IOException {
        Generation first = PartitionSettings.first(log.topic(), id.partition());
        boolean only = PartitionSettings.of(log.topic()).generation() == first.number();
        GenerationList stored = only ? null : file.read();
        return stored == null ? GenerationList.of(first) : stored;
    }

    private void save(GenerationList changed) throws IOException {
        // If the write fails, it is unknown which list a restart would find.
        list = null;
        saved = false;
        file.write(changed);
        saved = true;
        remember(changed);
    }

    private void remember(GenerationList known) {
        known.live().forEach(it -> context.references().addEngine(it.engine()));
        list = known;
    }

    /**
     * Verifies that all engines of the partition are available.
     *
     * @throws RefusedException if one of them is not running
     */
    public void find(PartitionSettings settings) throws IOException {
        for (Generation one : list().live()) {
            engine(one.engine());
        }
        engine(settings.engine());
    }

    private HostedEngine engine(String name) throws IOException {
        return engines.find(location, list().all(), name);
    }

    /** Returns the directories that store the partition's live generations. */
    public Set<LogDirectory> directories() throws IOException {
        Set<LogDirectory> found = new LinkedHashSet<>();
        for (Generation one : list().live()) {
            found.add(engine(one.engine()).directory());
        }
        return found;
    }

    /** Returns true if the engine loses all its data at a restart. */
    public static boolean isNonPersistent(HostedEngine hosted) {
        Set<Durability> given = hosted.engine().durabilities();
        return !given.contains(Durability.OS) && !given.contains(Durability.DISK);
    }

    /**
     * Returns true if offsets must be reserved, so that they continue across restarts although the
     * engine loses all data. The first generation starts again at 0, and a replicated log continues
     * at its checkpoint.
     */
    private boolean reservesOffsets(HostedEngine hosted, Generation active) {
        return isNonPersistent(hosted)
                && !context.isReplicated()
                && active.number() != PartitionSettings.first(log.topic(), id.partition()).number();
    }

    // Opening.

    /** Opens the logs of all remaining generations. */
    public GenerationChain open(PartitionSettings settings, int epoch) throws IOException {
        deletePending();
        List<Link> links = new ArrayList<>();
        try {
            openOlder(settings, epoch, links);
            links.add(openActive(settings, epoch));
            return new GenerationChain(id, links);
        } catch (IOException | RuntimeException e) {
            links.forEach(this::closeQuietly);
            throw e;
        }
    }

    /**
     * Deletes all logs of a closed partition, and opens an empty one in the topic's current
     * generation. If this is interrupted, the partition is invalid until it is repeated.
     */
    public GenerationChain recreate(PartitionSettings settings, int epoch, long startOffset)
            throws IOException {
        var only = new Generation(settings.generation(), settings.engine(), startOffset);
        List<Generation> old = list().all();
        old.add(only);
        for (Generation one : old) {
            if (one.equals(only) || isRunning(one)) {
                HostedEngine hosted = engine(one.engine());
                hosted.engine().deleteLog(name(hosted, one));
            }
        }
        if (only.number() == PartitionSettings.first(log.topic(), id.partition()).number()) {
            remember(GenerationList.of(only));
        } else {
            save(GenerationList.of(only));
        }
        return open(settings, epoch);
    }

    /**
     * Returns true if the topic has left the partition's engine, and that is in memory or does not
     * run. A copy cannot continue such a log.
     */
    public boolean isOnAbandonedEngine(PartitionSettings settings) throws IOException {
        Generation active = list().active();
        return active.number() < settings.generation()
                && (!isRunning(active) || isNonPersistent(engine(active.engine())));
    }

    /** Returns true if the topic's current engine loses all its data at a restart. */
    public boolean isInMemory(PartitionSettings settings) throws IOException {
        return isNonPersistent(engine(settings.engine()));
    }

    private boolean isRunning(Generation one) throws IOException {
        try {
            engine(one.engine());
            return true;
        } catch (RefusedException _) {
            return false;
        }
    }

    private void openOlder(PartitionSettings settings, int epoch, List<Link> links)
            throws IOException {
        GenerationList known = list();
        List<Generation> lost = new ArrayList<>();
        for (int i = 0; i + 1 < known.live().size(); i++) {
            Generation one = known.live().get(i);
            long end = known.live().get(i + 1).startOffset();
            HostedEngine hosted = engine(one.engine());
            if (hosted.engine().logs().contains(id.inGeneration(one.number()))) {
                links.add(openLog(hosted, one, settings, epoch));
                requireReplicaReaches(one, links.getLast().log().endOffset(), end);
            } else {
                requireReplicaReaches(one, one.startOffset(), end);
                reportLost(one, isNonPersistent(hosted));
                lost.add(one);
            }
        }
        if (!lost.isEmpty()) {
            save(known.without(lost));
            deletePending();
        }
    }

    /** A single node continues without lost records, but a cluster's member must copy them. */
    private void requireReplicaReaches(Generation one, long found, long end) throws IOException {
        if (context.isReplicated() && found < end) {
            throw new EngineOpenException(
                    one.engine(),
                    new CorruptLogException(
                            "storage engine %s has lost the offsets from %d to %d"
                                    .formatted(one.engine(), found, end - 1)));
        }
    }

    private void reportLost(Generation one, boolean expected) {
        String message =
                "{}: storage engine {} no longer has generation {}, which began at offset {}; its"
                        + " records are lost";
        if (expected) {
            LOG.info(message, log, one.engine(), one.number(), one.startOffset());
        } else {
            LOG.error(message, log, one.engine(), one.number(), one.startOffset());
        }
    }

    private Link openActive(PartitionSettings settings, int epoch) throws IOException {
        GenerationList known = list();
        HostedEngine hosted = engine(known.active().engine());
        Replication replication = context.replication();
        if (replication != null && isNonPersistent(hosted)) {
            // The log has lost its records, and the entries after the checkpoint refill it.
            long start = replication.checkpointed(id).end();
            return openLog(hosted, known.restartedAt(start).active(), settings, epoch);
        }
        boolean forgetful = reservesOffsets(hosted, known.active());
        LogId logId = id.inGeneration(known.active().number());
        if (forgetful && !hosted.engine().logs().contains(logId)) {
            known = known.restartedAt(Math.max(known.active().startOffset(), known.reserved()));
        }
        if (forgetful) {
            save(known.withReserved(Math.max(known.reserved(), known.active().startOffset())));
        }
        return openLog(hosted, known.active(), settings, epoch);
    }

    private Link openLog(HostedEngine hosted, Generation one, PartitionSettings settings, int epoch)
            throws IOException {
        LogConfig config = settings.logConfig(level(hosted, settings), one.startOffset());
        try {
            return new Link(one, hosted, hosted.engine().openLog(name(hosted, one), epoch, config));
        } catch (IOException e) {
            throw new EngineOpenException(hosted.name(), e);
        }
    }

    /**
     * Returns the id under which the engine stores a log. Version 0.3 created the logs of internal
     * topics in different shards, and an engine may use every part of the id to find a log.
     */
    private LogId name(HostedEngine hosted, Generation one) throws IOException {
        LogId logId = id.inGeneration(one.number());
        List<LogId> known = log.topic().internal() ? hosted.engine().logs() : List.of();
        int at = known.indexOf(logId);
        return at < 0 ? logId : known.get(at);
    }

    /**
     * Returns the durability level for opening a log. The engine of an older generation may not
     * support the topic's current level. A replicated log is always forced, because checkpoints
     * rely on that.
     */
    public Durability level(HostedEngine hosted, PartitionSettings settings) {
        Set<Durability> given = hosted.engine().durabilities();
        if (context.isReplicated() && given.contains(Durability.DISK)) {
            return Durability.DISK;
        }
        if (given.contains(settings.durability()) || given.isEmpty()) {
            return settings.durability();
        }
        if (given.contains(Durability.DISK)) {
            return Durability.DISK;
        }
        return given.contains(Durability.OS) ? Durability.OS : Durability.MEMORY;
    }

    // Changing engines.

    /** Returns true if the partition has not yet moved to the topic's current generation. */
    public static boolean behind(GenerationChain chain, PartitionSettings settings) {
        return settings.generation() > chain.active().generation().number();
    }

    /**
     * Starts the topic's current generation at the end offset of {@code chain}.
     *
     * @throws IOException if the generation was not started; if {@link #known} then returns false,
     *     the outcome is unknown and the partition must be reopened
     */
    public void begin(GenerationChain chain, PartitionSettings settings, int epoch)
            throws IOException {
        HostedEngine hosted = engine(settings.engine());
        long start = chain.endOffset();
        var next = new Generation(settings.generation(), settings.engine(), start);
        GenerationList longer = list().with(next);
        // Remove any log left by an interrupted attempt.
        hosted.engine().deleteLog(name(hosted, next));
        Link link = openLog(hosted, next, settings, epoch);
        try {
            save(isNonPersistent(hosted) ? longer.withReserved(start) : longer);
        } catch (IOException | RuntimeException e) {
            closeQuietly(link);
            throw e;
        }
        chain.add(link);
        context.metrics().generations.add(1);
        LOG.info("Moved {} to storage engine {} at offset {}", log, next.engine(), start);
    }

    /**
     * Deletes the older generations that are empty or end by {@code offset}, the partition's start
     * offset. The partition no longer needs their engines for them.
     */
    public void drop(GenerationChain chain, long offset) throws IOException {
        remove(chain, chain.endingBy(offset));
    }

    /** Deletes the generations that begin after {@code offset}, the partition's end offset. */
    public void cut(GenerationChain chain, long offset) throws IOException {
        remove(chain, chain.beginningAfter(offset));
    }

    private void remove(GenerationChain chain, List<Link> gone) throws IOException {
        if (gone.isEmpty()) {
            return;
        }
        save(list().without(gone.stream().map(Link::generation).toList()));
        chain.remove(gone);
        gone.forEach(this::closeQuietly);
        deletePending();
    }

    /** Deletes the doomed logs, if the engine of one has started since the last attempt. */
    public void deleteLeftovers() throws IOException {
        GenerationList known = list;
        if (known == null || copy != null) {
            return;
        }
        for (Generation one : known.doomed()) {
            if (isRunning(one)) {
                deletePending();
                return;
            }
        }
    }

    private void deletePending() throws IOException {
        GenerationList known = list();
        if (!saved && known.hasDoomedTwin()) {
            // A power loss could still bring back the list in which the other twin is doomed.
            save(known);
        }
        List<Generation> left = new ArrayList<>();
        for (Generation one : known.doomed()) {
            if ((copy != null && copy.generation().equals(one)) || !deleted(one)) {
                left.add(one);
            }
        }
        if (left.size() < known.doomed().size()) {
            save(known.withDoomed(left));
        }
    }

    private boolean deleted(Generation one) {
        try {
            HostedEngine hosted = engine(one.engine());
            hosted.engine().deleteLog(name(hosted, one));
            return true;
        } catch (RefusedException absent) {
            LOG.debug(
                    "{}: generation {} is deleted when its engine runs", log, one.number(), absent);
            return false;
        } catch (IOException | RuntimeException e) {
            LOG.warn(
                    "{}: cannot delete generation {}; the deletion will be retried",
                    log,
                    one.number(),
                    e);
            return false;
        }
    }

    // Moving the records of an older generation.

    /**
     * Creates an empty log for the records of an older generation, under the same number in another
     * engine. It is listed as doomed until {@link #commitCopy}, so that a restart deletes it.
     */
    public LogStorage beginCopy(Link original, HostedEngine target, LogConfig config)
            throws IOException {
        Generation from = original.generation();
        var twin = new Generation(from.number(), target.name(), from.startOffset());
        GenerationList before = list();
        try {
            save(before.copying(twin));
        } catch (IOException | RuntimeException e) {
            list = before; // both lists have the same live generations
            throw e;
        }
        target.engine().deleteLog(name(target, twin));
        // The batches keep their epochs, which may be as low as 0.
        LogStorage created = target.engine().openLog(name(target, twin), 0, config);
        copy = new Link(twin, target, created);
        return created;
    }

    /**
     * Puts the complete and durable copy in the place of its original, which is then deleted.
     *
     * @throws IOException if that failed; if {@link #known} then returns false, the outcome is
     *     unknown and the partition must be reopened
     */
    public void commitCopy(GenerationChain chain, Link original, int epoch) throws IOException {
        Link filled = Objects.requireNonNull(copy);
        copy = null;
        filled.log().close();
        // Open it as a restart would, before the original is given up.
        Link link = openLog(filled.engine(), filled.generation(), log.settings(), epoch);
        try {
            requireSameRange(original, link);
            save(list().moved(original.generation(), link.generation()));
        } catch (IOException | RuntimeException e) {
            closeQuietly(link);
            throw e;
        }
        chain.exchange(original, link);
        closeQuietly(original);
        LOG.info(
                "Moved the offsets {} to {} of {} from storage engine {} to {}",
                link.log().startOffset(),
                link.log().endOffset() - 1,
                log,
                original.generation().engine(),
                link.generation().engine());
        deletePending();
    }

    private static void requireSameRange(Link original, Link copy) throws IOException {
        LogStorage from = original.log();
        LogStorage to = copy.log();
        if (to.startOffset() != from.startOffset() || to.endOffset() != from.endOffset()) {
            throw new IOException(
                    "the copy has the offsets from %d to %d instead of %d to %d"
                            .formatted(
                                    to.startOffset(),
                                    to.endOffset() - 1,
                                    from.startOffset(),
                                    from.endOffset() - 1));
        }
    }

    /** Closes an incomplete copy. {@link #deleteLeftovers} or the next opening deletes it. */
    public void abandonCopy() {
        Link incomplete = copy;
        copy = null;
        if (incomplete != null) {
            closeQuietly(incomplete);
        }
    }

    // Reserving offsets for engines that lose their data at a restart.

    /**
     * Reserves offsets durably, so that they are not assigned again after a restart.
     *
     * @return the offset that appends must not pass until this method is called again
     */
    public long reserve(GenerationChain chain, long end) throws IOException {
        Link active = chain.active();
        if (!reservesOffsets(active.engine(), active.generation())) {
            return Long.MAX_VALUE;
        }
        GenerationList known = list();
        if (known.reserved() < end + LogStateMachine.RESERVED_OFFSETS / 2) {
            save(known.withReserved(end + LogStateMachine.RESERVED_OFFSETS));
        }
        return list().reserved();
    }

    /** Records the final end offset at close, which releases the reserved offsets above it. */
    public void saveEndOffset(GenerationChain chain, long end) throws IOException {
        Link active = chain.active();
        if (reservesOffsets(active.engine(), active.generation())) {
            save(list().withReserved(end));
        }
    }

    // Deleting.

    /**
     * Deletes all logs of a closed partition. A log whose engine or directory is unavailable is
     * deleted when that returns.
     */
    public void delete() throws IOException {
        for (Generation one : list().all()) {
            engines.delete(location, id.inGeneration(one.number()), one.engine());
        }
        file.delete();
    }

    private void closeQuietly(Link link) {
        LogStorage open = link.log();
        try {
            open.close();
        } catch (IOException | RuntimeException e) {
            LOG.warn(
                    "{}: cannot close the log of generation {}",
                    log,
                    link.generation().number(),
                    e);
        }
    }
}
