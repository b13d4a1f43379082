// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.handler;

import io.mortise.protocol.rocketmq.codec.ResponseCode;
import io.mortise.protocol.rocketmq.core.GroupId;
import io.mortise.protocol.rocketmq.core.OriginCheck;
import io.mortise.protocol.rocketmq.core.QueueReaders;
import io.mortise.protocol.rocketmq.mapping.Filter;
import io.mortise.protocol.rocketmq.mapping.StoredMessageEncoder;
import io.mortise.protocol.rocketmq.session.RemotingConnection;
import io.mortise.protocol.rocketmq.session.Request;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Records;
import io.mortise.spi.broker.StoredMessage;
import io.mortise.spi.broker.Tracing;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * A pull request in progress. It reads until it finds messages, and waits at the end of the queue.
 * Confined to the connection's event loop.
 */
final class Pull implements Records.Visitor {
    private static final int READ_BYTES = 128 << 10;

    /**
     * The number of consecutive reads without a filter match after which the pull responds, so that
     * other requests can run.
     */
    private static final int MAX_EMPTY_READS = 8;

    /** The longest wait for the tenant's rate. Clients allow 10 s more than they ask to wait. */
    private static final long MAX_QUOTA_WAIT_NANOS = TimeUnit.SECONDS.toNanos(5);

    /**
     * The parameters of a pull.
     *
     * @param topic the topic name that the client uses
     * @param waitMillis the maximum time to wait for messages, or 0 to respond immediately
     */
    record Wanted(
            GroupId group, String topic, Filter filter, int messages, int bytes, long waitMillis) {}

    private final Remoting remoting;
    private final Request request;
    private final RemotingConnection connection;
    private final Partition partition;
    private final Wanted wanted;
    private final OriginCheck origins;
    private final long askedOffset;
    private long offset;
    private int emptyReads;
    private int count;
    private boolean answered;
    private boolean timedOut;
    private ByteBuf body = Unpooled.EMPTY_BUFFER;
    private @Nullable StoredMessageEncoder form;
    private @Nullable Refusal denial;
    private @Nullable Registration reading;
    private @Nullable Registration waiting;

    Pull(Remoting remoting, Request request, Partition partition, Wanted wanted, long offset) {
        this.remoting = remoting;
        this.request = request;
        this.connection = request.connection();
        this.partition = partition;
        this.wanted = wanted;
        this.origins =
                new OriginCheck(request.caller(), remoting.services().names(), partition.topic());
        this.askedOffset = offset;
        this.offset = offset;
    }

    /** Reads as soon as the tenant's consume rate has covered the earlier deliveries. */
    void start() {
        long delayNanos = request.caller().quota().consuming().charge(0);
        if (delayNanos == 0) {
            read();
            return;
        }
        Runnable giveUp =
                () -> {
                    if (!answered) {
                        answer(ResponseCode.PULL_RETRY_IMMEDIATELY, "NO_MATCHED_MESSAGE");
                    }
                };
        Registration open = connection.whileOpen(giveUp);
        Runnable next =
                () -> {
                    open.close();
                    if (delayNanos > MAX_QUOTA_WAIT_NANOS) {
                        giveUp.run();
                    } else {
                        wake();
                    }
                };
        var _ =
                connection
                        .loop()
                        .schedule(
                                () -> request.attempt(next),
                                Math.min(delayNanos, MAX_QUOTA_WAIT_NANOS),
                                TimeUnit.NANOSECONDS);
    }

    private void read() {
        long reset =
                remoting.resets()
                        .take(wanted.group(), partition.topic(), partition.index(), connection);
        if (reset < 0) {
            reset = remoting.services().offsets().resume(wanted.group(), partition, askedOffset);
        }
        if (reset >= 0 && reset != askedOffset) {
            moved(reset, "OFFSET_RESET");
        } else if (offset < partition.logStartOffset()) {
            moved(partition.logStartOffset(), "OFFSET_TOO_SMALL");
        } else if (offset > partition.highWatermark()) {
            moved(partition.lastStableOffset(), "OFFSET_OVERFLOW_BADLY");
        } else if (offset >= partition.lastStableOffset()) {
            await();
        } else {
            QueueReaders.Reading queue = connection.readers().of(partition);
            form = queue.form();
            reading = connection.beginRead();
            queue.reader().read(offset, READ_BYTES, this);
        }
    }

    @Override
    public boolean visit(StoredMessage message) {
        if (count == wanted.messages()
                || (count > 0
                        && body.readableBytes() + message.payload().readableBytes()
                                > wanted.bytes())) {
            return false;
        }
        // Skipping a denied message would let the group commit an offset beyond it.
        denial = origins.refusal(message);
        if (denial != null) {
            return false;
        } else if (!wanted.filter().selects(message)) {
            return true;
        }
        if (count++ == 0) {
            long expected =
                    Math.min(wanted.messages(), partition.lastStableOffset() - message.offset())
                            * (message.payload().readableBytes() + 320L);
            body =
                    connection
                            .connection()
                            .channel()
                            .alloc()
                            .ioBuffer(Math.clamp(expected, 512, READ_BYTES));
        }
        Objects.requireNonNull(form).write(body, partition.index(), message);
        Tracing tracing = remoting.services().broker().tracing();
        if (tracing.active()) {
            tracing.delivered(
                    new Tracing.Peer(
                            "rocketmq", wanted.group().tenant(), "", request.caller().host()),
                    message,
                    null,
                    false);
        }
        return true;
    }

    @Override
    public void ended(long nextOffset, @Nullable Refusal refusal) {
        Objects.requireNonNull(reading).close();
        reading = null;
        boolean moved = nextOffset > offset;
        offset = nextOffset;
        if (refusal != null) {
            unreadable(refusal);
        } else if (count > 0) {

            answer(ResponseCode.SUCCESS, "FOUND");
        } else if (denial != null) {
            end();
            request.refuse(denial);
        } else if (!moved
                || (++emptyReads >= MAX_EMPTY_READS && offset < partition.lastStableOffset())) {
            answer(ResponseCode.PULL_RETRY_IMMEDIATELY, "NO_MATCHED_MESSAGE");
        } else {
            read();
        }
    }

    private void unreadable(Refusal refusal) {
        long behind = refusal.reason() == Reason.CORRUPT ? partition.readableAfter(offset) : -1;
        if (behind > offset || offset < partition.logStartOffset()) {
            moved(Math.max(behind, partition.logStartOffset()), "MESSAGE_WAS_REMOVING");
        } else {
            end();
            request.refuse(new Refusal(Reason.STORAGE_FAILED, refusal.message()));
        }
    }

    private void await() {
        emptyReads = 0;
        if (wanted.waitMillis() == 0 || timedOut || connection.ending()) {
            answer(
                    offset > askedOffset && wanted.waitMillis() == 0
                            ? ResponseCode.PULL_RETRY_IMMEDIATELY
                            : ResponseCode.PULL_NOT_FOUND,
                    "OFFSET_OVERFLOW_ONE");
        } else if (waiting == null) {
            Runnable giveUp =
                    () -> {
                        timedOut = true;
                        wake();
                    };
            Future<?> timeout =
                    connection.loop().schedule(giveUp, wanted.waitMillis(), TimeUnit.MILLISECONDS);
            Registration open = connection.whileOpen(giveUp);
            Registration advances =
                    partition.onAdvance(
                            Partition.Visibility.STABLE, connection.loop(), _ -> wake());
            waiting =
                    () -> {
                        timeout.cancel(false);
                        open.close();
                        advances.close();
                    };
            if (offset < partition.lastStableOffset()) {
                read(); // a message arrived before the listener was registered
            }
        }
    }

    private void wake() {
        if (answered || reading != null) {
            return;
        }
        // Permissions may have changed during the wait. The next pull then receives the refusal.
        if (connection.takesMessages() && stillAllowed()) {
            read();
        } else {
            answer(ResponseCode.PULL_NOT_FOUND, "OFFSET_OVERFLOW_ONE");
        }
    }

    private boolean stillAllowed() {
        try {
            request.caller().require(Operation.READ, ResourceType.GROUP, wanted.group().name());
            remoting.services().groups().requireConsuming(wanted.group());
            return partition
                    .topic()
                    .equals(
                            remoting.services()
                                    .catalog()
                                    .find(request.caller(), Operation.READ, wanted.topic()));
        } catch (RefusedException refused) {
            return false;
        }
    }

    private void moved(long to, String why) {
        offset = to;
        answer(ResponseCode.PULL_OFFSET_MOVED, why);
    }

    private void answer(int code, String status) {
        remoting.services()
                .statistics()
                .delivered(wanted.group(), partition.topic(), count, body.readableBytes());
        request.caller().quota().consuming().charge(body.readableBytes());
        request.caller().meter().delivered(partition.topic(), count, body.readableBytes());
        end();
        request.answer(
                code,
                status,
                body,
                "nextBeginOffset",
                offset,
                "minOffset",
                partition.logStartOffset(),
                "maxOffset",
                partition.lastStableOffset(),
                "suggestWhichBrokerId",
                "0");
    }

    private void end() {
        answered = true;
        if (waiting != null) {
            waiting.close();
        }
    }
}
