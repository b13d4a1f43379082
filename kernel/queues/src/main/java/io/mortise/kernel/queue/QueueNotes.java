// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue;

import io.mortise.spi.Refusal;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.List;

/**
 * Where a durable queue notes what must outlive the process, once per turn of its lane; nowhere,
 * for one that does not outlive it. What the log refuses is told again, whole. Used on the lane.
 */
final class QueueNotes {
    private static final Logger LOG = LoggerFactory.getLogger(QueueNotes.class);
    private static final long RETRY_NANOS = 100_000_000L;

    /** Told whether what was noted before is durable. */
    @FunctionalInterface
    interface Confirmation {
        void completed(@Nullable Refusal refusal);
    }

    private final QueueReader queue;
    private final String key;
    private final boolean durable;

    // Without a list of their own for most of the time.
    private List<Backlog> dirty = List.of();
    private List<Confirmation> waiting = List.of();

    private boolean scheduled;

    /** So many notes are not known to be durable yet. */
    private int underWay;

    /** How many notes there were. */
    private long appended;

    /**
     * The number of the first note that says all, behind the last one that the log refused: what an
     * earlier one confirmed may build on what is lost.
     */
    private long sound;

    /** Whether all is to be told at once, soon: nothing was yet, or the log refused something. */
    private boolean untold = true;

    private boolean ended;

    QueueNotes(QueueReader queue, String key, boolean durable) {
        this.queue = queue;
        this.key = key;
        this.durable = durable;
    }

    private static <T> List<T> with(List<T> some, T added) {
        List<T> more = some.isEmpty() ? new ArrayList<>(2) : some;
        more.add(added);
        return more;
    }

    /** The queue's, in the log. */
    String key() {
        return key;
    }

    /** The queue is new; {@code then} is told once it is durable. */
    void begin(Confirmation then) {
        whenDurable(then);
        again();
    }

    /** An earlier process has told all. */
    void resume() {
        untold = false;
    }

    /** Something changed in a partition: it is told at the end of the turn. */
    void dirty(Backlog backlog) {
        if (durable && !ended && !backlog.dirty) {
            backlog.dirty = true;
            dirty = with(dirty, backlog);
            schedule();
        }
    }

    private void schedule() {
        if (!scheduled) {
            scheduled = true;
            queue.lane().turn().atEnd(this::write);
        }
    }

    /** Tells {@code then} once all that changed so far is durable; soon, if nothing is kept. */
    void whenDurable(Confirmation then) {
        if (durable && !ended) {
            waiting = with(waiting, then);
            schedule();
        } else {
            queue.lane().execute(() -> then.completed(null));
        }
    }

    private void write() {
        scheduled = false;
        if (ended || untold || dirty.isEmpty() && waiting.isEmpty()) {
            return; // all is told, or will be
        }
        ByteBuf standing = QueueEvents.standing(dirty);
        clean();
        append(standing);
    }

    private void clean() {
        dirty.forEach(each -> each.dirty = false);
        dirty = List.of();
    }

    /** Notes an event that tells of all partitions that changed. */
    void note(ByteBuf event, Confirmation then) {
        if (durable && !ended) {
            waiting = with(waiting, then);
            if (!untold) {
                append(event);
            }
        } else {
            queue.lane().execute(() -> then.completed(null));
        }
    }

    private void append(ByteBuf event) {
        List<Confirmation> told = waiting;
        waiting = List.of();
        underWay++;
        long number = ++appended;
        queue.lane().notes().append(key, event, refusal -> noted(number, told, refusal));
    }

    private void noted(long number, List<Confirmation> told, @Nullable Refusal refusal) {
        underWay--;
        if (ended || refusal == null && number >= sound) {
            told.forEach(each -> each.completed(refusal));
            return;
        }
        if (!told.isEmpty()) {
            List<Confirmation> all = new ArrayList<>(told);
            all.addAll(waiting);
            waiting = all;
            schedule();
        }
        if (refusal != null && number >= sound) {
            fail(refusal);
        }
    }

    private void fail(Refusal refusal) {
        untold = true;
        sound = Long.MAX_VALUE;
        LOG.warn("Queue {} notes its state again: {}", key, refusal);
        queue.lane().later(this::again, RETRY_NANOS);
    }

    /** All is told again: the log may lack some of it, or has too many changes. */
    void again() {
        if (durable && !ended) {
            untold = false;
            clean();
            sound = appended + 1;
            append(queue.state());
        }
    }

    /** The queue is deleted, and its name free; {@code then} is told once that is durable. */
    void delete(Confirmation then) {
        boolean kept = durable && !ended;
        end();
        queue.lane().free(key);
        if (kept) {
            List<Confirmation> told = with(waiting, then);
            queue.lane()
                    .notes()
                    .append(key, null, refusal -> told.forEach(each -> each.completed(refusal)));
        } else {
            queue.lane().execute(() -> then.completed(null));
        }
    }

    /** Nothing more is noted. */
    void end() {
        ended = true;
        clean();
    }

    /** Whether something is still to become durable. */
    boolean underWay() {
        return durable && !ended && (untold || underWay > 0 || !dirty.isEmpty());
    }

    /** Whether the process' end takes the queue with it. */
    boolean durable() {
        return durable;
    }
}
