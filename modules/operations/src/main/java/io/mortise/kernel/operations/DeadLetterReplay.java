// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.operations;

import io.mortise.kernel.admin.AdminCall;
import io.mortise.kernel.admin.AdministeredQueue;
import io.mortise.kernel.delivery.lookup.MessageBrowser;
import io.mortise.kernel.queue.WaitingMessages;
import io.mortise.kernel.queue.WaitingMessages.Run;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.StoredMessage;
import io.mortise.spi.protocol.ProtocolQueues;
import io.mortise.spi.protocol.ProtocolQueues.Death;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * One replay, which sends the dead letters in a queue back to the queues that dead-lettered them. A
 * message is removed only after its copy is durable, so a crash may duplicate messages in flight
 * but loses none. Messages that cannot be replayed stay in the queue unchanged. Blocks.
 */
final class DeadLetterReplay {
    private static final int MAX_UNDER_WAY = 500;
    private static final long MAX_BYTES_UNDER_WAY = 8 << 20;
    private static final int MAX_REASONS = 20;

    private record Sent(Run run, long offset, CompletableFuture<Void> durable) {}

    private final AdminCall call;
    private final AdministeredQueue source;
    private final ProtocolQueues protocol;
    private final MessageBrowser browser;
    private final WaitingMessages waiting;
    private final List<Sent> underWay = new ArrayList<>();
    private final Map<String, Long> reasons = new LinkedHashMap<>();
    private long bytesUnderWay;
    private long replayed;
    private long skipped;

    /**
     * Covers only the messages that are waiting now, so a message that is dead-lettered again
     * during the replay is not replayed twice.
     */
    DeadLetterReplay(AdminCall call, AdministeredQueue source, MessageBrowser browser) {
        ProtocolQueues known = source.protocol();
        if (known == null) {
            throw new RefusedException(
                    Reason.NOT_READY,
                    "cannot replay dead letters: the protocol plugin of queue '"
                            + source.description().name()
                            + "' is not running");
        }
        this.call = call;
        this.source = source;
        this.protocol = known;
        this.browser = browser;
        this.waiting = source.waiting();
    }

    /** Replays up to {@code limit} messages, and returns how many were replayed and skipped. */
    Map<String, Object> run(long limit) {
        var scan = new QueueScan(waiting, browser);
        while (replayed < limit) {
            int most = (int) Math.min(MAX_UNDER_WAY, limit - replayed);
            List<Run> runs = scan.next(most);
            if (runs.isEmpty()) {
                break;
            }
            for (Run run : runs) {
                browser.pick(run.partition(), run.offsets(), (_, stored) -> send(run, stored));
            }
            settle();
        }
        Map<String, Object> answer = new LinkedHashMap<>();
        answer.put("replayed", replayed);
        answer.put("skipped", skipped);
        answer.put("skippedBecause", reasons);
        return answer;
    }

    private boolean send(Run run, StoredMessage message) {
        Death death = source.deathOf(message);
        if (death == null) {
            skip("it is not a dead letter");
        } else if (!call.allows(Operation.WRITE, ResourceType.QUEUE, death.queue())) {
            skip("the caller may not write to queue '" + death.queue() + "'");
        } else {
            underWay.add(
                    new Sent(
                            run,
                            message.offset(),
                            protocol.replay(call.tenant(), message).toCompletableFuture()));
            bytesUnderWay += message.payload().readableBytes();
        }
        if (bytesUnderWay >= MAX_BYTES_UNDER_WAY) {
            settle();
        }
        return true;
    }

    /** Waits until the copies are durable, then removes the originals from the queue. */
    private void settle() {
        List<Run> done = new ArrayList<>();
        for (Sent sent : underWay) {
            if (arrived(sent)) {
                done.add(new Run(sent.run.partition(), sent.run.priority(), List.of(sent.offset)));
            }
        }
        underWay.clear();
        bytesUnderWay = 0;
        if (!done.isEmpty()) {
            waiting.acknowledge(done).toCompletableFuture().join();
            replayed += done.size();
        }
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
