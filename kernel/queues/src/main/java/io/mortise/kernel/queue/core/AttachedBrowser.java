// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.queue.core;

import io.mortise.kernel.delivery.message.RecordView;
import io.mortise.spi.Refusal;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.StoredMessage;
import io.mortise.spi.runtime.MemoryBudget;

import org.jspecify.annotations.Nullable;

import java.util.function.Predicate;

/**
 * The queue-side state of a browser. It sends one batch of copies at a time. Declined messages are
 * read again when the browser resumes, so a paused browser holds none. Confined to the queue's
 * executor ({@code QueueExecutor}).
 */
public final class AttachedBrowser extends Attachment implements Scan.Receiver {
    private static final int MAX_BATCH_MESSAGES = 512;
    private static final long MAX_BATCH_BYTES = 256 * 1024;

    private final QueueState queue;
    private final ConsumerEndpoint end;
    private final Predicate<StoredMessage> selects;
    private final Scan scan;
    private final DeliveryMemory memory;

    /**
     * The messages that were sent and are still in the queue. The scan finds them again if a
     * consumer returns them.
     */
    private final MessageSet shown = new MessageSet();

    /** The locations of the messages in the current batch. */
    private final UnsettledMessages inBatch = new UnsettledMessages();

    private @Nullable DeliveryBatch batch;
    private boolean batchSent;

    /** Follows the number that the listener accepts, so that few copies are wasted. */
    private int batchMessages = 16;

    private long lastTag;
    private int refusals;
    private boolean paused;
    private boolean closed;

    /**
     * Creates a browser for the messages that pass {@code selects}. May be called on any thread.
     */
    public AttachedBrowser(
            QueueState queue, ConsumerEndpoint end, Predicate<StoredMessage> selects) {
        super(queue.executor(), queue.writer());
        this.queue = queue;
        this.end = end;
        this.selects = selects;
        this.scan = new Scan(queue, this);
        this.memory = new DeliveryMemory(queue.executor(), queue.owner()::proceed);
    }

    /** Registers this browser with the queue's dispatcher. */
    public void attach() {
        Scans.of(queue).add(this);
        queue.dispatcher().scheduleDispatchIfWaiting();
    }

    Scan scan() {
        return scan;
    }

    @Override
    public boolean hasCapacity() {
        boolean full =
                batch != null
                        && (batchSent
                                || inBatch.size() >= batchMessages
                                || batch.bytes() >= MAX_BATCH_BYTES);
        return !full && !isSaturated() && !memory.waits();
    }

    @Override
    public boolean selects(MessageSource source, RecordView record) {
        return !shown.contains(source, record.offset())
                && !source.isExpired(record)
                && selects.test(record);
    }

    @Override
    public boolean take(ReadyQueue line, RecordView record) {
        if (record.payloadBytes() > MemoryBudget.SMALL_BYTES) {
            Registration reserved = memory.take(record.payloadBytes());
            if (reserved == null) {
                return false;
            }
            openBatch().addReserved(reserved);
        }
        line.source().addTo(openBatch(), record.copy(), record.offset());
        lastTag++;
        inBatch.add(lastTag, line.source(), record.offset());
        shown.add(line.source(), record.offset());
        return true;
    }

    private DeliveryBatch openBatch() {
        if (batch == null) {
            batch = new DeliveryBatch(refusals, lastTag + 1, queue.nowMillis());
            queue.executor().execute(this::send);
        }
        return batch;
    }

    private void send() {
        DeliveryBatch sent = batch;
        batchSent = true;
        if (sent != null && !end.execute(() -> end.show(sent))) {
            close(); // The browser's event loop has terminated.
        }
    }

    /** Removes a message from those that were shown. */
    void forget(MessageSource source, long offset) {
        shown.remove(source, offset);
    }

    /** See {@link Scans#moved}. */
    void moved(MessageSource from, long offset, MessageSource to, long there) {
        if (shown.move(from, offset, to, there)) {
            inBatch.move(from, offset, to, there);
        }
    }

    @Override
    void drain() {
        end.commands().drain(this::onCommand);
        queue.dispatcher().scheduleDispatchIfWaiting();
    }

    private void onCommand(ConsumerCommands.Kind kind, long number) {
        switch (kind) {
            case REFUSED -> {
                refusals++;
                paused = true;
            }
            case TAKEN -> finishBatch(number);
            case RESUME -> paused = false;
            case CLOSE -> close();
            default -> throw new IllegalArgumentException("a browser does not support " + kind);
        }
    }

    /** Ends the current batch, of which the listener has accepted the messages up to a tag. */
    private void finishBatch(long acceptedTag) {
        int accepted = 0;
        for (int at = inBatch.oldest(); at >= 0; at = inBatch.oldest()) {
            if (inBatch.tag(at) <= acceptedTag) {
                accepted++;
            } else {
                forget(inBatch.source(at), inBatch.offset(at));
                scan.revisit(inBatch.source(at), inBatch.offset(at));
            }
            inBatch.remove(at);
        }
        if (batch != null) {
            batch.releaseReserved();
        }
        batch = null;
        batchSent = false;
        batchMessages = Math.clamp(2L * accepted, 2, MAX_BATCH_MESSAGES);
    }

    @Override
    void beginCatchUp(Runnable then) {
        queue.dispatcher().catchUp(this, then);
    }

    @Override
    boolean isSaturated() {
        return paused || closed;
    }

    @Override
    boolean isExhausted() {
        return batch == null && scan.isExhausted();
    }

    private void close() {
        closed = true;
        finishBatch(lastTag);
        memory.release();
        scan.clear();
        shown.clear();
        Scans.of(queue).remove(this);
    }

    @Override
    public void end(Refusal reason) {
        close();
        end.execute(() -> end.end(reason));
    }
}
