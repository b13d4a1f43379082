// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.grpc;

import io.mortise.protocol.rocketmq.core.GroupId;
import io.mortise.protocol.rocketmq.core.OriginCheck;
import io.mortise.protocol.rocketmq.core.Services;
import io.mortise.protocol.rocketmq.grpc.wire.Requests;
import io.mortise.protocol.rocketmq.grpc.wire.Responses;
import io.mortise.protocol.rocketmq.grpc.wire.Status;
import io.mortise.protocol.rocketmq.mapping.Filter;
import io.mortise.protocol.rocketmq.mapping.MessageMapping;
import io.mortise.protocol.rocketmq.mapping.RocketMessage;
import io.mortise.spi.Refusal;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Records;
import io.mortise.spi.broker.StoredMessage;
import io.netty.util.concurrent.ScheduledFuture;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A PullMessage call, which lasts until it finds messages or times out. Confined to the call's
 * event loop.
 */
final class PullCall implements Records.Visitor {
    private static final int MAX_BYTES = 1024 * 1024;

    private final Services services;
    private final Request request;
    private final Requests.PullMessage pull;
    private final Partition partition;
    private final Filter filter;
    private final OriginCheck origins;
    private final Records.Reader reader;
    private final List<byte[]> found = new ArrayList<>();
    private long offset;
    private long bytes;
    private boolean reading;
    private boolean late;
    private boolean overQuota;
    private @Nullable Refusal denial;

    PullCall(
            Services services,
            Request request,
            Requests.PullMessage pull,
            Partition partition,
            Filter filter,
            long offset) {
        this.services = services;
        this.request = request;
        this.pull = pull;
        this.partition = partition;
        this.filter = filter;
        this.origins = new OriginCheck(request.caller(), services.names(), partition.topic());
        this.reader = services.records().reader(partition, request.loop());
        this.offset = offset;
    }

    void start(long waitMillis) {
        Registration watch =
                partition.onAdvance(Partition.Visibility.STABLE, request.loop(), _ -> advance());
        ScheduledFuture<?> timeout =
                request.loop()
                        .schedule(
                                () -> {
                                    late = true;
                                    advance();
                                },
                                waitMillis,
                                TimeUnit.MILLISECONDS);
        request.call()
                .onEnd(
                        () -> {
                            watch.close();
                            timeout.cancel(false);
                            reader.close();
                        });
        long delayNanos = request.caller().quota().consuming().charge(0);
        overQuota = delayNanos > 0;
        if (overQuota && delayNanos < TimeUnit.MILLISECONDS.toNanos(waitMillis)) {
            var _ =
                    request.loop()
                            .schedule(
                                    () -> {
                                        overQuota = false;
                                        advance();
                                    },
                                    delayNanos,
                                    TimeUnit.NANOSECONDS);
        }
        advance();
    }

    private void advance() {
        if (reading || request.call().ended()) {
            return;
        }
        if (late || !found.isEmpty()) {
            request.call()
                    .send(Responses.status(found.isEmpty() ? PopMethods.NO_MESSAGE : Status.OK));
            found.forEach(request.call()::send);
            var group =
                    new GroupId(
                            request.caller().tenant(),
                            request.session().names().group(pull.group()));
            services.statistics().delivered(group, partition.topic(), found.size(), bytes);
            request.caller().quota().consuming().charge(bytes);
            request.caller().meter().delivered(partition.topic(), found.size(), bytes);
            request.answer(Responses.nextOffset(offset));
        } else if (!overQuota && offset < partition.lastStableOffset()) {
            reading = true;
            reader.read(offset, MAX_BYTES, this);
        }
    }

    @Override
    public boolean visit(StoredMessage stored) {
        if (found.size() >= pull.batchSize() || bytes >= MAX_BYTES) {
            return false;
        }
        // Skipping a denied message would let the group commit an offset beyond it.
        denial = origins.refusal(stored);
        if (denial != null) {
            return false;
        }
        if (filter.selects(stored)) {
            RocketMessage message = MessageMapping.message(stored);
            found.add(
                    GrpcMapping.response(
                            request,
                            pull.queue().topic(),
                            partition.topic(),
                            partition.index(),
                            message,
                            GrpcMapping.stored(
                                    message, stored.offset(), stored.timestampMillis())));
            bytes += found.getLast().length;
        }
        return true;
    }

    @Override
    public void ended(long nextOffset, @Nullable Refusal refusal) {
        reading = false;
        offset = nextOffset;
        Refusal failure = refusal == null ? denial : refusal;
        if (failure != null && found.isEmpty()) {
            request.answer(StatusException.statusOf(failure));
        } else {
            request.loop().execute(this::advance); // lets other tasks run between reads
        }
    }
}
