// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.codec.RecordSlices;
import io.mortise.protocol.kafka.mapping.EmptyBatches;
import io.mortise.protocol.kafka.mapping.RefusalErrors;
import io.mortise.protocol.kafka.session.ClientInfo;
import io.mortise.protocol.kafka.session.EmptyRanges;
import io.mortise.protocol.kafka.session.KafkaConnection;
import io.mortise.protocol.kafka.session.Request;
import io.mortise.spi.Refusal;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.FetchedBatches;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Partition.Visibility;
import io.mortise.spi.broker.Tracing;
import io.netty.util.concurrent.ScheduledFuture;

import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchMetadata;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Executes one fetch request. Reads the partitions in turn; if there are too few bytes, waits until
 * a log advances or the wait time expires, and reads again. Confined to the connection's event
 * loop.
 */
final class FetchOperation {
    private static final Logger LOG = LoggerFactory.getLogger(FetchOperation.class);

    /**
     * The maximum record bytes in a response, regardless of the request. A single larger batch is
     * still returned.
     */
    private static final int MAX_RESPONSE_BYTES = 32 << 20;

    /** A response may use at most the remaining response memory divided by this value. */
    private static final int ROOM_DIVISOR = 2;

    /**
     * The usual maximum batch size. A read returns at least one batch, however few bytes are
     * requested.
     */
    private static final int BATCH_BYTES = 1 << 20;

    /**
     * kafka-python 2.0 uses version 4, and crashes on a response that has batches but no records.
     */
    private static final int MIN_VERSION_FOR_EMPTY_BATCH = 5;

    /** The highest version that kafka-go's Reader sends. */
    private static final int KAFKA_GO_VERSION = 10;

    /** Enough for a block that is cached. */
    private static final int MIN_COLD_WAIT_MILLIS = 50;

    /** The time that a starting consumer gets to read the offsets of its other partitions. */
    private static final int STARTING_WAIT_MILLIS = 10;

    private final Services services;
    private final Request<FetchRequestData> request;
    private final KafkaConnection connection;
    private final FetchTargets targets;
    private final @Nullable FetchSession session;
    private final boolean whole;

    /**
     * The offset bound for reads: the last stable offset for read_committed, otherwise the high
     * watermark.
     */
    private final Visibility sees;

    private @Nullable ScheduledFuture<?> deadline;
    private long rulesVersion;
    private int limit;
    private int next;
    private int afterRecords;
    private int bytes;
    private boolean settled;
    private boolean reading;
    private boolean suspended;
    private boolean timeOver;
    private boolean done;

    /**
     * True if a read returned only empty batches and the log continues after them, or if a read
     * from the object store has completed.
     */
    private boolean moreToRead;

    /**
     * True if the response waits for a read from the object store, although it has enough bytes.
     */
    private boolean awaitsCold;

    private FetchOperation(
            Services services,
            Request<FetchRequestData> request,
            FetchTargets targets,
            @Nullable FetchSession session,
            boolean whole) {
        this.services = services;
        this.request = request;
        this.connection = request.connection();
        this.targets = targets;
        this.session = session;
        this.whole = whole;
        this.sees = visibility(request.message().isolationLevel());
        this.timeOver = request.message().maxWaitMs() <= 0;
    }

    /** Returns the visibility for a consumer's {@code isolation.level}. */
    static Visibility visibility(byte isolationLevel) {
        return isolationLevel == IsolationLevel.READ_COMMITTED.id()
                ? Visibility.STABLE
                : Visibility.COMMITTED;
    }

    /** Creates a fetch without a session. The response includes every partition. */
    static FetchOperation withoutSession(
            Services services, Request<FetchRequestData> request, FetchTargets targets) {
        return new FetchOperation(services, request, targets, null, true);
    }

    /** Creates the first fetch of a session. The response includes every partition. */
    static FetchOperation ofNewSession(
            Services services, Request<FetchRequestData> request, FetchSession session) {
        return new FetchOperation(services, request, session.targets(), session, true);
    }

    /** Creates an incremental fetch. The response includes only partitions with changes. */
    static FetchOperation inSession(
            Services services, Request<FetchRequestData> request, FetchSession session) {
        return new FetchOperation(services, request, session.targets(), session, false);
    }

    void run() {
        if (session != null) {
            session.acquire(this::endWait);
        }
        connection.notes().fetches(targets);
        request.onCancel(this::cancel);
        startReading();
    }

    private void startReading() {
        reading = true;
        settled = false;
        moreToRead = false;
        awaitsCold = false;
        limit =
                (int)
                        Math.max(
                                0,
                                Math.min(
                                        Math.min(request.message().maxBytes(), MAX_RESPONSE_BYTES),
                                        connection.memory().responseRoom() / ROOM_DIVISOR));
        bytes = 0;
        next = 0;
        afterRecords = 0;
        rulesVersion = connection.identity().rulesVersion();
        suspended = connection.membership().suspends(request);
        targets.refresh(services, connection);
        resumeReading();
    }

    private void resumeReading() {
        while (next < targets.size()) {
            FetchSlot slot = targets.slot(next++);
            slot.check(sees);
            settled |= slot.settled();
            Partition log = slot.readable();
            if (log != null) {
                services.starts().fetched(connection.notes(), log, slot.fetchOffset());
                slot.skip(connection.emptyRanges().find(log, slot.fetchOffset()));
            }
            if (log != null
                    && !suspended
                    && (bytes == 0 || bytes < limit)
                    && slot.readOffset() < slot.end(log)
                    && !read(slot, log, Math.min(slot.maxBytes(), limit - bytes))) {
                return;
            }
        }
        reading = false;
        decide();
    }

    /**
     * Reads one partition. Returns false if the read completes asynchronously; {@link
     * #resumeReading} is then called again.
     */
    private boolean read(FetchSlot slot, Partition log, int maxBytes) {
        if (connection.memory().responseRoom() < BATCH_BYTES && !connection.isNextToSend(request)) {
            settled = true; // records would only wait in memory; the client retries
            return true;
        }
        long offset = slot.readOffset();
        FetchedBatches cached = log.readCached(offset, Math.max(1, maxBytes), sees);
        if (cached != null) {
            long cachedEnd = cached.nextOffset();
            // A broker node caches what it has read, and the unused results would hold back further
            // reads.
            connection.coldFetches().cancel(log, offset, cachedEnd, sees);
            take(slot, cached);
            if (bytes < request.message().minBytes()
                    && cachedEnd < slot.end(log)
                    && log.mayReadRemotely(cachedEnd)) {
                // If the result does not extend the cached batches, the next fetch takes it.
                settled |= !startCold(log, cachedEnd, maxBytes);
            }
            return true;
        }
        if (log.mayReadRemotely(offset)) {
            readCold(slot, log, maxBytes);
            return true;
        }
        // If the callback runs before read() returns, the caller's loop continues instead of the
        // callback.
        boolean[] turn = new boolean[2];
        Registration expected = connection.memory().chargeResponse(Math.max(maxBytes, BATCH_BYTES));
        log.read(
                offset,
                Math.max(1, maxBytes),
                sees,
                connection.loop(),
                (batches, refusal) -> {
                    expected.close();
                    onRead(slot, batches, refusal);
                    turn[0] = true;
                    if (turn[1] && !done) {
                        resumeReading();
                    }
                });
        turn[1] = true;
        return turn[0];
    }

    /** Takes the result of an earlier read from the object store, or starts one without waiting. */
    private void readCold(FetchSlot slot, Partition log, int maxBytes) {
        var cold = connection.coldFetches();
        int bytesBefore = bytes;
        if (bytes > 0 && cold.readyBytes(log, slot.readOffset(), sees) > limit - bytes) {
            settled = true; // The response is full, and the next one takes this result.
        } else if (cold.take(
                log,
                slot.readOffset(),
                sees,
                (batches, refusal) -> onRead(slot, batches, refusal))) {
            settled |= bytes > bytesBefore; // Waiting for more would drop them.
        } else {
            awaitsCold = cold.isWorthWaiting();
            var _ = startCold(log, slot.readOffset(), maxBytes);
        }
    }

    private boolean startCold(Partition log, long offset, int maxBytes) {
        return connection
                .coldFetches()
                .start(
                        log,
                        offset,
                        Math.max(1, maxBytes),
                        sees,
                        connection.loop(),
                        connection.memory(),
                        this::onColdRead);
    }

    private void onColdRead() {
        moreToRead = true;
        readAgain();
    }

    private void onRead(
            FetchSlot slot, @Nullable FetchedBatches batches, @Nullable Refusal refusal) {
        if (batches != null && done) {
            batches.close();
        } else if (batches != null) {
            take(slot, batches);
        } else if (refusal != null && !done) {
            slot.fail(error(refusal));
            settled = true;
        }
    }

    /**
     * Maps a refusal to an error that consumers expect from a fetch. They retry after
     * NOT_LEADER_OR_FOLLOWER.
     */
    private static Errors error(Refusal refusal) {
        Errors error = RefusalErrors.of(refusal);
        return switch (error) {
            case OFFSET_OUT_OF_RANGE,
                    CORRUPT_MESSAGE,
                    KAFKA_STORAGE_ERROR,
                    FENCED_LEADER_EPOCH,
                    UNKNOWN_SERVER_ERROR ->
                    error;
            default -> Errors.NOT_LEADER_OR_FOLLOWER;
        };
    }

    private void take(FetchSlot slot, FetchedBatches batches) {
        if (batches.sizeInBytes() == 0) {
            batches.close();
            return;
        }
        long end = batches.nextOffset();
        try {
            if (skipIfEmpty(slot, batches)) {
                return;
            }
            RecordSlices records =
                    new RecordSlices(
                            batches,
                            partsToSend(batches),
                            connection.sendFile(),
                            connection.allocator(),
                            connection.memory());
            slot.take(records, end);
            bytes += records.sizeInBytes();
            afterRecords = next;
        } catch (IOException e) {
            LOG.error(
                    "Cannot read records at offset {} for a fetch; the partition fails with"
                            + " KAFKA_STORAGE_ERROR",
                    slot.fetchOffset(),
                    e);
            slot.fail(Errors.KAFKA_STORAGE_ERROR);
            settled = true;
        }
    }

    /**
     * Returns true if the request has the form that kafka-go's Reader sends; its client id is
     * configurable. That client (0.4.50) panics at two consecutive empty batches, and can return to
     * offset 1 after a lone one, so it gets none. Java clients that send the same version need an
     * empty batch to reach the end of a partition, and differ in that they ask for a session.
     */
    private boolean mayBeKafkaGo() {
        return request.version() == KAFKA_GO_VERSION
                && request.message().sessionEpoch() == FetchMetadata.FINAL_EPOCH;
    }

    /** Closes the batches if it throws. */
    private List<FetchedBatches.Part> partsToSend(FetchedBatches batches) throws IOException {
        try {
            return mayBeKafkaGo() ? EmptyBatches.omit(batches.parts()) : batches.parts();
        } catch (IOException e) {
            batches.close();
            throw e;
        }
    }

    /**
     * Skips batches that hold no record. They do not count towards the minimum size of the
     * response. Closes the batches unless it returns false.
     */
    private boolean skipIfEmpty(FetchSlot slot, FetchedBatches batches) throws IOException {
        EmptyRanges.Range range;
        try {
            range = emptyRange(slot, batches);
        } catch (IOException e) {
            batches.close();
            throw e;
        }
        Partition log = slot.readable();
        if (range == null || log == null) {
            return false;
        }
        batches.close();
        slot.skip(range);
        connection.emptyRanges().put(log, range);
        moreToRead |= range.end() < slot.end(log);
        return true;
    }

    private EmptyRanges.@Nullable Range emptyRange(FetchSlot slot, FetchedBatches batches)
            throws IOException {
        ByteBuffer last = EmptyBatches.lastIfAllEmpty(batches);
        if (last != null) {
            return new EmptyRanges.Range(slot.fetchOffset(), batches.nextOffset(), last);
        }
        // kafka-go stays after the last record of a compressed batch, and would fetch it forever.
        long end = mayBeKafkaGo() ? EmptyBatches.endOfEmptyTail(batches, slot.readOffset()) : -1;
        return end > slot.readOffset()
                ? new EmptyRanges.Range(slot.fetchOffset(), end, ByteBuffer.allocate(0))
                : null;
    }

    private void decide() {
        if (awaitsCold && !settled && deadline == null) {
            timeOver = false;
        } else if (awaitsCold && !settled && timeOver) {
            connection.coldFetches().waitedInVain();
        }
        boolean enough = bytes >= request.message().minBytes() && !awaitsCold;
        if (settled || timeOver || enough || targets.size() == 0) {
            respond();
            return;
        }
        targets.releaseRecords();
        waitForMore();
        if (moreToRead || moved()) {
            connection.loop().execute(this::readAgain);
        }
    }

    private boolean moved() {
        for (int i = 0; i < targets.size(); i++) {
            if (targets.slot(i).moved()) {
                return true;
            }
        }
        return false;
    }

    private void waitForMore() {
        if (deadline == null) {
            long millis = Math.max(maxWaitMillis(), awaitsCold ? MIN_COLD_WAIT_MILLIS : 0);
            if (mayBeKafkaGo()) {
                // It rounds its wait down, and reconnects if a response without records comes
                // early while it is behind the high watermark.
                millis++;
            }
            deadline = connection.loop().schedule(this::endWait, millis, TimeUnit.MILLISECONDS);
        }
        targets.await(connection.loop(), this::readAgain);
    }

    /**
     * librdkafka fetches as soon as it knows one partition's offset. A long wait for that partition
     * would hold back the records of the others, whose offsets it has just listed.
     */
    private int maxWaitMillis() {
        int asked = request.message().maxWaitMs();
        ClientInfo.Listed listed = connection.notes().takeListed();
        boolean starting =
                listed != null
                        && request.message().minBytes() <= 1
                        && !mayBeKafkaGo()
                        && targets.omits(listed);
        return starting ? Math.min(asked, STARTING_WAIT_MILLIS) : asked;
    }

    private void endWait() {
        timeOver = true;
        readAgain();
    }

    private void readAgain() {
        if (!done && !reading) {
            startReading();
        }
    }

    private void respond() {
        stopWaiting();
        if (rulesVersion != connection.identity().rulesVersion()) {
            reauthorize();
        }
        FetchResponseData response = new FetchResponseData();
        long offsets = 0;
        Tracing tracing = services.broker().tracing();
        Tracing.Peer peer = tracing.active() ? request.peer() : null;
        for (int i = 0; i < targets.size(); i++) {
            FetchSlot slot = targets.slot(i);
            if (whole || slot.hasChanges()) {
                offsets += slot.offsetsFound();
                slot.count(connection.connection().meter());
                if (peer != null) {
                    slot.trace(tracing, peer);
                }
                slot.answer(
                        response,
                        request.version() >= MIN_VERSION_FOR_EMPTY_BATCH && !mayBeKafkaGo());
            }
        }
        connection.traffic().deliveries().add(offsets);
        targets.beginAt(afterRecords);
        targets.forgetAnswers();
        if (session != null) {
            response.setSessionId(session.id());
        }
        request.respond(response);
        leaveSession();
    }

    /** Repeats the authorization check because the access rules changed during the read. */
    private void reauthorize() {
        targets.refresh(services, connection);
        for (int i = 0; i < targets.size(); i++) {
            targets.slot(i).discardIfUnreadable();
        }
    }

    private void cancel() {
        stopWaiting();
        targets.releaseRecords();
        leaveSession();
    }

    private void leaveSession() {
        if (session != null) {
            session.release();
        }
    }

    private void stopWaiting() {
        done = true;
        targets.endWait();
        if (session == null) {
            targets.unwatch();
        }
        if (deadline != null) {
            deadline.cancel(false);
        }
    }
}
