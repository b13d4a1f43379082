// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.operations;

import io.mortise.kernel.admin.AdministeredQueue;
import io.mortise.kernel.admin.Loss;
import io.mortise.kernel.delivery.lookup.MessageBrowser;
import io.mortise.kernel.queue.WaitingMessages;
import io.mortise.kernel.queue.WaitingMessages.Run;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.StoredMessage;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/**
 * Takes waiting messages out of a queue, the oldest first, to replay, move or discard them. A
 * message is removed only after its copy is durable, so a crash may duplicate messages in flight
 * but loses none. The queue delivers nothing from the selection of a batch to its removal, so no
 * consumer gets a message that is also copied. Skipped messages stay in the queue unchanged.
 * Blocks.
 */
final class QueueDrain {
    private static final int MAX_UNDER_WAY = 500;
    private static final long MAX_BYTES_UNDER_WAY = 8 << 20;
    private static final int MAX_REASONS = 20;

    /** Decides what becomes of each message. */
    interface Disposal {
        /**
         * Disposes of a borrowed message.
         *
         * @return a stage that completes when the message may be removed. It is skipped if the
         *     stage fails with a {@link RefusedException}
         */
        CompletionStage<Void> dispose(StoredMessage message);

        /** Returns true if all further messages would be skipped. */
        default boolean hasEnded() {
            return false;
        }

        /** Returns true if a disposed message lives on as a copy. */
        default boolean copies() {
            return false;
        }

        /**
         * Called when the stages of all messages so far have completed, before these are removed.
         * If it throws, they stay.
         */
        default void endBatch() {}
    }

    /** Returns the stage with which a disposal leaves a message in the queue. */
    static CompletionStage<Void> skipped(String reason) {
        return CompletableFuture.failedFuture(new RefusedException(Reason.INVALID_REQUEST, reason));
    }

    private record Sent(Run run, long offset, CompletableFuture<Void> durable) {}

    private final MessageBrowser browser;
    private final WaitingMessages waiting;
    private final QueueSelection selection;
    private final boolean preview;
    private final List<Sent> underWay = new ArrayList<>();
    private final Map<String, Long> reasons = new LinkedHashMap<>();
    private long bytesUnderWay;
    private long removed;
    private long duplicated;
    private long skipped;

    /** Covers only the present messages, so one that comes back meanwhile is not taken twice. */
    QueueDrain(QueueSelection selection, AdministeredQueue source, MessageBrowser browser) {
        this.browser = browser;
        this.selection = selection;
        this.waiting = selection.messagesOf(source);
        this.preview = selection.guard().isPreview();
    }

    /**
     * Removes the selected messages, or counts them for a preview, and returns the answer.
     *
     * @param member the name under which the answer counts them
     */
    Object run(String member, Disposal disposal) {
        var scan = QueueScan.oldestFirst(waiting, browser);
        var bounds = new PreviewBounds();
        boolean more = true;
        while (more && removed < selection.limit() && !disposal.hasEnded()) {
            try (Registration _ = preview ? () -> {} : waiting.holdDeliveries()) {
                List<Run> runs =
                        scan.next((int) Math.min(MAX_UNDER_WAY, selection.limit() - removed));
                runs.forEach(bounds::add);
                more = !runs.isEmpty();
                if (more) {
                    take(runs, disposal);
                }
            }
        }
        Map<String, Object> answer = new LinkedHashMap<>();
        answer.put(member, removed);
        answer.put("skipped", skipped);
        answer.put("skippedBecause", reasons);
        if (duplicated > 0) {
            answer.put("duplicated", duplicated);
        }
        List<String> shown =
                preview
                        ? selection.bounds(
                                waiting.withUnready(bounds.ranges()).toCompletableFuture().join())
                        : List.of();
        Loss loss = Loss.of(disposal.copies() ? 0 : removed, shown);
        return selection.guard().answer(answer, loss);
    }

    private void take(List<Run> runs, Disposal disposal) {
        for (Run run : runs) {
            browser.pick(
                    run.partition(),
                    run.offsets(),
                    (message, stored) -> {
                        if (message.timestampMillis() < selection.beforeMillis()) {
                            send(run, stored, disposal);
                        }
                        return true;
                    });
        }
        settle(disposal);
    }

    private void send(Run run, StoredMessage message, Disposal disposal) {
        underWay.add(
                new Sent(run, message.offset(), disposal.dispose(message).toCompletableFuture()));
        bytesUnderWay += message.payload().readableBytes();
        if (bytesUnderWay >= MAX_BYTES_UNDER_WAY) {
            settle(disposal);
        }
    }

    /** Waits until the copies are durable, then removes the originals from the queue. */
    private void settle(Disposal disposal) {
        List<Run> done = new ArrayList<>();
        for (Sent sent : underWay) {
            if (arrived(sent)) {
                done.add(new Run(sent.run.partition(), sent.run.priority(), List.of(sent.offset)));
            }
        }
        underWay.clear();
        bytesUnderWay = 0;
        disposal.endBatch();
        long taken =
                done.isEmpty() || preview
                        ? done.size()
                        : waiting.acknowledge(done).toCompletableFuture().join();
        removed += disposal.copies() ? done.size() : taken;
        duplicated += disposal.copies() ? done.size() - taken : 0;
    }

    private boolean arrived(Sent sent) {
        try {
            sent.durable.join();
            return true;
        } catch (CompletionException failed) {
            if (failed.getCause() instanceof RefusedException refused) {
                skip(refused.refusal().message());
                return false;
            }
            throw failed;
        }
    }

    private void skip(String reason) {
        skipped++;
        boolean room = reasons.size() < MAX_REASONS || reasons.containsKey(reason);
        reasons.merge(room ? reason : "other reasons", 1L, Long::sum);
    }
}
