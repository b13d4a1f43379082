// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.queue.core;

import io.mortise.kernel.delivery.message.RecordView;
import io.mortise.kernel.selector.CompiledSelector;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The consumers of a queue that have the same selector. They share one {@link Scan}, and get its
 * messages by priority and then in turn. A consumer that has excluded a message is the only member
 * of its selection, so that its scan passes that message and no other consumer's does. Confined to
 * the queue's executor ({@code QueueExecutor}).
 */
final class Selection implements Scan.Receiver, AttachedConsumer.SelectorGroup {
    private static final long RULES_CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final QueueState queue;

    /** Null selects all messages. */
    private final @Nullable CompiledSelector selector;

    /** The messages that the only member has excluded, or null if the selection can be shared. */
    private final @Nullable MessageSet excluded;

    private final Scan scan;

    /** The member that has waited longest for a message is first. */
    private final List<AttachedConsumer> members = new ArrayList<>(1);

    /** True if the scan has passed a selected message that no member was allowed to read. */
    private boolean passedUnreadable;

    /** The version of the access rules at the start of the last run. */
    private long rulesVersion;

    private boolean checkScheduled;

    /** The value of {@link Consumers#nextTurn} at the scan's last delivery. */
    private long turn;

    Selection(
            QueueState queue, @Nullable CompiledSelector selector, @Nullable MessageSet excluded) {
        this.queue = queue;
        this.excluded = excluded;
        this.selector = selector;
        this.scan = new Scan(queue, this);
    }

    @Nullable CompiledSelector selector() {
        return selector;
    }

    /** Returns true if a further consumer with the given selector can join. */
    boolean isSharedFor(CompiledSelector other) {
        return excluded == null
                && selector != null
                && selector.selector().text().equals(other.selector().text());
    }

    Scan scan() {
        return scan;
    }

    long turn() {
        return turn;
    }

    void add(AttachedConsumer member) {
        members.add(member);
        retryUnreadable();
    }

    @Override
    public void leave(AttachedConsumer member) {
        if (members.remove(member) && members.isEmpty()) {
            Scans.of(queue).retire(this, member);
        }
    }

    @Override
    public boolean isExhausted() {
        return scan.isExhausted();
    }

    @Override
    public void retryUnreadable() {
        if (passedUnreadable) {
            passedUnreadable = false;
            scan.clear();
        }
    }

    /** See {@link Scan#run}. */
    boolean run(List<ReadyQueue> lines) {
        long version = queue.executor().services().security().version();
        if (version != rulesVersion) {
            rulesVersion = version;
            retryUnreadable();
        }
        checkRulesLater();
        return scan.run(lines);
    }

    private void checkRulesLater() {
        if (passedUnreadable && !checkScheduled) {
            checkScheduled = true;
            queue.executor()
                    .later(
                            () -> {
                                checkScheduled = false;
                                queue.owner().proceed();
                            },
                            RULES_CHECK_NANOS);
        }
    }

    private Consumers consumers() {
        return queue.dispatcher().consumers();
    }

    @Override
    public boolean hasCapacity() {
        for (int i = 0; i < members.size(); i++) {
            if (consumers().mayGet(members.get(i))) {
                return !queue.full() && !consumers().awaitMemory();
            }
        }
        return false;
    }

    @Override
    public boolean selects(MessageSource source, RecordView record) {
        return (excluded == null || !excluded.contains(source, record.offset()))
                && (selector == null || selector.selects(record));
    }

    @Override
    public boolean take(ReadyQueue line, RecordView record) {
        MessageSource source = line.source();
        if (source.isExpired(record)) {
            return source.take(line, record, true); // removes it as expired
        }
        AttachedConsumer next = nextMember(record);
        if (next == null) {
            return queue.dispatcher().dropIfUnreadable(line, record) || passIfUnreadable(record);
        }
        MessageGroups.Group group = queue.groupOf(record);
        AttachedConsumer holder = consumers().holder(group, source, record);
        if (holder != null) {
            // Passing the message would let a later one of its group overtake it.
            if (!members.contains(holder) || !consumers().mayGet(holder)) {
                members.stream().filter(consumers()::mayGet).forEach(AttachedConsumer::obstruct);
                return false;
            }
            next = holder;
        }
        if (!consumers().give(next, source, record, group)) {
            return false;
        }
        source.delivered(line, record);
        members.remove(next);
        members.add(next);
        turn = consumers().nextTurn();
        return true;
    }

    private @Nullable AttachedConsumer nextMember(RecordView record) {
        AttachedConsumer best = null;
        for (int i = 0; i < members.size(); i++) {
            AttachedConsumer each = members.get(i);
            boolean better = best == null || each.spec().priority() > best.spec().priority();
            if (better && consumers().mayGet(each) && each.accepts(record)) {
                best = each;
            }
        }
        return best;
    }

    /** Returns false if the message must wait for a member that may read it but has no capacity. */
    private boolean passIfUnreadable(RecordView record) {
        if (members.stream().anyMatch(it -> (it.counted() || it.takes()) && it.accepts(record))) {
            members.stream().filter(it -> !it.accepts(record)).forEach(AttachedConsumer::obstruct);
            return false;
        }
        passedUnreadable = true;
        checkRulesLater();
        return true;
    }
}
