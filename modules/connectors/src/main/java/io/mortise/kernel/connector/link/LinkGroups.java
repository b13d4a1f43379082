// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.link;

import io.mortise.kernel.connector.SourceTopics;
import io.mortise.kernel.connector.TaskGroup;
import io.mortise.kernel.connector.link.Links.GroupState;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Remedy;
import io.mortise.spi.connector.LinkTask;
import io.mortise.spi.connector.LinkTask.GroupOffset;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.TaskContext;
import io.mortise.spi.protocol.ConsumerGroupImports;
import io.mortise.spi.protocol.ConsumerGroupImports.ExportedOffset;
import io.mortise.spi.protocol.ConsumerGroupImports.Import;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Makes local groups follow the offsets of the source's groups, in the partitions of one task.
 *
 * <p>Before it commits an offset, the task stores a note: the range of the offsets that it may have
 * committed in that partition, as "LOW HIGH". The range covers the previous and the new offset, so
 * it is right whether or not the commit succeeds. A local offset outside the range is a client's.
 * Such a group, or one with members, has moved here: its notes become "moved REMOTE-OFFSET", and no
 * task commits for it again until it is returned to the source.
 *
 * <p>Confined to the task's thread, except for {@link #states}, {@link #reading} and {@link
 * #requestPass}.
 */
final class LinkGroups {
    /** The maximum number of offsets that one task follows, in all groups together. */
    static final int MAX_OFFSETS = 20_000;

    /** The remedy for a group that has committed offsets on both clusters. */
    static final String CONFLICT_REMEDY =
            "To use the source's offsets, take it out of source.groups, delete it here, and put it"
                + " back. To keep the local ones, stop its consumers there, and delete it there";

    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final String KEY_PREFIX = "group:";
    private static final String MOVED = "moved ";

    private final TaskGroup tasks;
    private final TaskContext context;
    private final Links links;
    private final List<String> selected;
    private final SourceReading reading;
    private final AtomicReference<CompletableFuture<Void>> request = new AtomicReference<>();

    /** The offsets that the last pass has committed, by the key of their note. */
    private Map<String, Long> confirmed = Map.of();

    private long passNanos;
    private List<String> warnings = List.of();
    private volatile Map<String, GroupState> states = Map.of();

    LinkGroups(TaskGroup tasks, TaskContext context, Links links, List<String> selected) {
        this.tasks = tasks;
        this.context = context;
        this.links = links;
        this.selected = selected;
        this.reading = new SourceReading(context.plugin().clock());
        this.passNanos = context.plugin().clock().nanoTime() - PERIOD_NANOS;
    }

    Map<String, GroupState> states() {
        return states;
    }

    /** Returns the age of {@link #states}. */
    SourceReading reading() {
        return reading;
    }

    List<String> warnings() {
        return warnings;
    }

    /** Returns a future for the end of a pass that begins after this call. */
    CompletableFuture<Void> requestPass() {
        return request.updateAndGet(it -> it == null ? new CompletableFuture<>() : it);
    }

    /** Makes a pass if one is due or requested, and returns true in that case. */
    boolean follow(LinkTask task, Map<String, LinkedLog> logs) throws Exception {
        long nowNanos = context.plugin().clock().nanoTime();
        CompletableFuture<Void> requested = request.getAndSet(null);
        if (requested == null && nowNanos - passNanos < PERIOD_NANOS) {
            return false;
        }
        var done = requested == null ? new CompletableFuture<Void>() : requested;
        try {
            Map<String, List<GroupOffset>> remote =
                    selected.isEmpty() ? Map.of() : task.groupOffsets();
            tasks.checkAuthor();
            new Pass(logs).run(remote);
            reading.succeeded();
            done.complete(null);
        } catch (RetriableException e) {
            reading.failed();
            warnings = List.of("the offsets of groups do not follow: " + e.getMessage());
        } finally {
            passNanos = context.plugin().clock().nanoTime();
            done.cancel(false); // No effect after a successful pass.
        }
        return true;
    }

    /** Returns true if a local offset is still the one that the link has copied from the source. */
    static boolean isCopied(Map<String, String> stored, String group, ExportedOffset local) {
        String note = stored.get(key(group, local.topic(), local.partition()));
        if (note == null || note.startsWith(MOVED)) {
            return false;
        }
        String[] range = note.split(" ", 2);
        return local.offset() >= Long.parseLong(range[0])
                && local.offset() <= Long.parseLong(range[1]);
    }

    /** Returns true if the link has found that a group has moved here, in the given partition. */
    static boolean hasMoved(Map<String, String> stored, String group, ExportedOffset local) {
        return stored.getOrDefault(key(group, local.topic(), local.partition()), "")
                .startsWith(MOVED);
    }

    /** Returns true if a group had this offset in the source when it moved here. */
    static boolean hasMovedFrom(Map<String, String> stored, String group, GroupOffset remote) {
        return (MOVED + remote.offset())
                .equals(stored.get(key(group, remote.topic(), remote.partition())));
    }

    /**
     * Returns the changes of the notes that let groups follow the source again. No task may be
     * running.
     *
     * @param groups the local offsets of each group in the linked topics
     */
    static Map<String, @Nullable String> followAgain(
            Map<String, String> stored, Map<String, List<ExportedOffset>> groups) {
        Map<String, @Nullable String> changes = new HashMap<>();
        stored.forEach(
                (key, note) -> {
                    if (key.startsWith(KEY_PREFIX)
                            && note.startsWith(MOVED)
                            && groups.containsKey(key.split(" ", 2)[1])) {
                        changes.put(key, null);
                    }
                });
        groups.forEach(
                (group, offsets) -> {
                    for (ExportedOffset local : offsets) {
                        String key = key(group, local.topic(), local.partition());
                        String note = stored.get(key);
                        LongSummaryStatistics range =
                                bounds(note == null || note.startsWith(MOVED) ? null : note)
                                        .summaryStatistics();
                        range.accept(local.offset());
                        changes.put(key, range.getMin() + " " + range.getMax());
                    }
                });
        return changes;
    }

    private static LongStream bounds(@Nullable String note) {
        return Stream.ofNullable(note)
                .flatMap(it -> Arrays.stream(it.split(" ", 2)))
                .mapToLong(Long::parseLong);
    }

    private static String key(String group, String topic, int partition) {
        return KEY_PREFIX + LinkCheckpoint.key(topic, partition) + " " + group;
    }

    /** The state of one pass over all groups. */
    private final class Pass {
        private final Map<String, LinkedLog> logs;
        private final Map<String, String> notes = new HashMap<>();
        private final Map<String, @Nullable String> changes = new HashMap<>();
        private final Set<String> unused = new HashSet<>();
        private final Set<String> moved = new HashSet<>();
        private final Map<String, GroupState> results = new HashMap<>();
        private final Map<String, Long> committed = new HashMap<>();
        private final List<String> problems = new ArrayList<>();

        /** The groups for which {@link #problems} names deleted records. */
        private final Set<String> reported = new HashSet<>();

        Pass(Map<String, LinkedLog> logs) {
            this.logs = logs;
        }

        void run(Map<String, List<GroupOffset>> remote) throws InterruptedException {
            readNotes();
            Map<String, List<Import>> planned = new TreeMap<>();
            int count = 0;
            for (String group : new TreeSet<>(remote.keySet())) {
                List<GroupOffset> offsets = remote.get(group);
                if (offsets.isEmpty() || !isSelected(group)) {
                    continue;
                }
                count += offsets.size();
                if (count > MAX_OFFSETS) {
                    omit(group, count - offsets.size() <= MAX_OFFSETS);
                } else if (moved.contains(group)) {
                    leave(group, offsets);
                } else {
                    planned.put(group, plan(group, offsets));
                }
            }
            removeUnusedNotes();
            storeNotes();
            confirmed = Map.of(); // The commits may take effect even if this pass fails.
            commit(planned, remote);
            storeNotes();
            confirmed = committed;
            warnings = problems;
            states = results;
        }

        /** Leaves out a group beyond the limit, which holds up the promotion of its topics. */
        private void omit(String group, boolean first) {
            if (first) {
                problems.add(
                        "group '%s' and later ones do not follow: a task keeps at most %d offsets"
                                .formatted(group, MAX_OFFSETS));
                unused.clear();
            }
        }

        /**
         * Keeps the notes of selected groups while there is room. The source may hide a group only
         * for a time, and without its notes the group would seem to have moved.
         */
        private void removeUnusedNotes() {
            for (String key : unused) {
                String group = key.split(" ", 2)[1];
                if (unused.size() > MAX_OFFSETS || !isSelected(group)) {
                    changes.put(key, null);
                }
            }
        }

        private boolean isSelected(String group) {
            return !selected.isEmpty() && SourceTopics.isAllowed(selected, group);
        }

        /** Reads the notes of all tasks, since any of them may have seen a group move. */
        private void readNotes() {
            tasks.backend()
                    .read(context.connector())
                    .forEach(
                            (key, note) -> {
                                if (key.startsWith(KEY_PREFIX)) {
                                    readNote(key, note);
                                }
                            });
        }

        private void readNote(String key, String note) {
            String[] partitionAndGroup = key.substring(KEY_PREFIX.length()).split(" ", 2);
            notes.put(key, note);
            if (logs.containsKey(partitionAndGroup[0])) {
                unused.add(key);
            }
            if (note.startsWith(MOVED)) {
                moved.add(partitionAndGroup[1]);
            }
        }

        /**
         * Limits each offset to the end of the copy, so that a consumer that moves too early
         * repeats records instead of resetting its position. A group before the start of the copy
         * would skip records, so it waits too.
         */
        private List<Import> plan(String group, List<GroupOffset> offsets) {
            List<Import> imports = new ArrayList<>();
            results.put(group, GroupState.FOLLOWING);
            for (GroupOffset remote : offsets) {
                String key = key(group, remote.topic(), remote.partition());
                LinkedLog log = logs.get(LinkCheckpoint.key(remote.topic(), remote.partition()));
                long offset = Math.min(remote.offset(), Objects.requireNonNull(log).end());
                boolean deleted = log.hasDeletedFrom(offset);
                if (deleted && reported.add(group)) {
                    problems.add(
                            "group '%s' is at offset %d of partition %s, whose records the source has, but the copy has deleted. Let it catch up in the source, or delete the topic here to copy it again"
                                    .formatted(group, offset, log.key()));
                }
                if (deleted || offset < remote.offset()) {
                    results.put(group, GroupState.WAITING);
                }
                LongSummaryStatistics range = possibleOffsets(key).summaryStatistics();
                range.accept(offset);
                note(key, range.getMin() + " " + range.getMax());
                imports.add(
                        new Import(
                                remote.topic(),
                                remote.partition(),
                                offset,
                                offset == remote.offset() ? remote.metadata() : "",
                                range.getMin(),
                                range.getMax()));
            }
            return imports;
        }

        /** Returns the bounds of what earlier passes may have left as the local offset. */
        private LongStream possibleOffsets(String key) {
            Long last = confirmed.get(key);
            return last != null ? LongStream.of(last) : bounds(notes.get(key));
        }

        private void leave(String group, List<GroupOffset> offsets) {
            results.put(group, GroupState.MOVED);
            boolean advanced = false;
            for (GroupOffset remote : offsets) {
                String key = key(group, remote.topic(), remote.partition());
                String present = notes.getOrDefault(key, "");
                String current = MOVED + remote.offset();
                advanced |= present.startsWith(MOVED) && !present.equals(current);
                note(key, present.startsWith(MOVED) ? present : current);
            }
            if (advanced) {
                problems.add(
                        "group '%s' has moved here, but has since committed in the source. %s"
                                .formatted(group, CONFLICT_REMEDY));
            }
        }

        private void note(String key, String note) {
            unused.remove(key);
            if (!note.equals(notes.put(key, note))) {
                changes.put(key, note);
            }
        }

        private void storeNotes() throws InterruptedException {
            if (!changes.isEmpty()) {
                TaskGroup.await(
                        tasks.backend()
                                .write(
                                        context.connector(),
                                        context.epoch(),
                                        new HashMap<>(changes)));
                changes.clear();
            }
        }

        private void commit(
                Map<String, List<Import>> planned, Map<String, List<GroupOffset>> remote)
                throws InterruptedException {
            Map<String, CompletionStage<Void>> answers = new TreeMap<>();
            planned.forEach((group, imports) -> answers.put(group, send(group, imports)));
            for (Map.Entry<String, CompletionStage<Void>> answer : answers.entrySet()) {
                String group = answer.getKey();
                try {
                    TaskGroup.await(answer.getValue());
                    for (Import done : planned.getOrDefault(group, List.of())) {
                        committed.put(key(group, done.topic(), done.partition()), done.offset());
                    }
                } catch (RefusedException e) {
                    if (e.refusal().reason() == Reason.IN_USE) {
                        leave(group, remote.getOrDefault(group, List.of()));
                    } else {
                        postpone(group, e.refusal());
                    }
                }
            }
        }

        private CompletionStage<Void> send(String group, List<Import> imports) {
            ConsumerGroupImports local = links.imports();
            return local == null
                    ? CompletableFuture.failedFuture(
                            new RefusedException(
                                    Reason.UNSUPPORTED, "protocol-kafka is not running"))
                    : local.importOffsets(tasks.definition().tenant(), group, imports);
        }

        /** A coordinator that is still loading is normal, so only a second failure is reported. */
        private void postpone(String group, Refusal why) {
            results.put(group, GroupState.WAITING);
            if (why.remedy() != Remedy.RETRY_LATER || states.get(group) == GroupState.WAITING) {
                problems.add("group '%s' does not follow: %s".formatted(group, why.message()));
            }
        }
    }
}
