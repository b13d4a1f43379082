// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.session;

import io.mortise.spi.broker.Topic;
import io.mortise.spi.protocol.AppendStream;
import io.mortise.spi.protocol.StatelessProtocolContext;

import org.apache.kafka.common.message.ProduceRequestData;
import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Keeps the order of a connection's produce requests on a broker node. They are appended or
 * forwarded, and a change between the two ways waits for the earlier responses. Confined to the
 * client's event loop.
 */
public final class ProduceRoute {
    private final KafkaConnection connection;
    private final StatelessProtocolContext context;
    private final Throttle throttle;
    private final AppendStream appends;

    /** The way of the last request, or null before the first. */
    private @Nullable Boolean forwarded;

    /**
     * True after a request with acks=0, of which this node never learns whether it has been
     * appended.
     */
    private boolean forwardsAll;

    /**
     * True from the first request for a topic in the object store. Forwarding is faster for other
     * clients.
     */
    private boolean usesStore;

    ProduceRoute(KafkaConnection connection, StatelessProtocolContext context, Throttle throttle) {
        this.connection = connection;
        this.context = context;
        this.throttle = throttle;
        this.appends = context.openAppends(connection.connection());
    }

    /**
     * Returns false if a request must be forwarded. Only the active node applies Kafka's quotas to
     * all nodes together.
     */
    public boolean mayAppend(Request<ProduceRequestData> request, Stream<Topic> topics) {
        usesStore = usesStore || topics.anyMatch(appends::writesToStore);
        forwardsAll |= request.message().acks() == 0;
        return usesStore
                && !forwardsAll
                && appends.isAvailable()
                && request.frameBytes() <= AppendStream.MAX_BYTES
                && !throttle.hasProduceQuota(request);
    }

    public void forward(Request<?> request) {
        inTurn(request, true, () -> connection.forward(context, request));
    }

    /** Appends the batches of a request, and releases its frame. */
    public void append(
            Request<?> request,
            AppendStream.Append append,
            Consumer<List<AppendStream.Result>> done) {
        throttle.appending(request);
        inTurn(request, false, () -> offer(request, append, done));
    }

    private void offer(
            Request<?> request,
            AppendStream.Append append,
            Consumer<List<AppendStream.Result>> done) {
        if (appends.offer(append, done, resuming(() -> offer(request, append, done)))) {
            request.releaseFrame();
        } else {
            connection.stall();
        }
    }

    private void inTurn(Request<?> request, boolean forwards, Runnable start) {
        boolean waits = forwarded != null && forwarded != forwards && !connection.isOldest(request);
        forwarded = forwards;
        if (waits) {
            connection.stall();
            request.defer(resuming(start));
        } else {
            start.run();
        }
    }

    private Runnable resuming(Runnable task) {
        return () -> {
            if (!connection.closed()) {
                task.run();
                connection.resume();
            }
        };
    }
}
