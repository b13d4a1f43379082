// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.ingest;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.admin.RunningProtocols;
import io.mortise.kernel.ingest.IngestFrames.StoreState;
import io.mortise.kernel.node.BrokerNode;
import io.mortise.kernel.node.PluginEnvironment;
import io.mortise.kernel.partition.settings.WritePath;
import io.mortise.kernel.remote.PackWriter;
import io.mortise.kernel.remote.service.ObjectStoreService;
import io.mortise.kernel.stream.NodeStream;
import io.mortise.kernel.stream.Signal;
import io.mortise.spi.protocol.AppendStream;
import io.mortise.spi.protocol.Connection;
import io.netty.channel.Channel;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Gives a broker node lanes for each of its streams, once the feature level and the active node
 * allow frames. Thread-safe.
 */
final class NodeLanes {
    private static final long MAX_LANE_BYTES = 64 << 20;

    private final BrokerNode node;
    private final LaneContext context;
    private final PackWriter writer;
    private final @Nullable PackPlace groups;
    private final AtomicLong clients = new AtomicLong();
    private volatile ClientAppends.@Nullable Lanes lanes;

    NodeLanes(BrokerNode node, @Nullable PackPlace groups) {
        this.groups = groups;
        PluginEnvironment environment = node.core().environment();
        this.node = node;
        this.writer =
                new PackWriter(
                        requireNonNull(node.core().services().find(ObjectStoreService.class))
                                .access(),
                        environment.random());
        this.context =
                new LaneContext(
                        environment.clock(),
                        environment.scheduler(),
                        id -> WritePath.of(node.delivery().topics().find(id)),
                        node.core().config().remoteStorage(),
                        Math.min(MAX_LANE_BYTES, Runtime.getRuntime().maxMemory() / 16),
                        LaneContext.Counters.in(environment.metrics().kernel()));
    }

    /** Called on the stream's event loop. */
    void connected(NodeStream stream) {
        stream.call(Signal.SYNC, (_, _) -> announce(stream));
    }

    private void announce(NodeStream stream) {
        if (stream.isClosed()) {
            return;
        }
        stream.call(
                new StoreState(
                        context.config().store() == null
                                ? "its mortise.yaml has no section remoteStorage"
                                : "its store is being checked"),
                (_, refusal) -> {
                    if (refusal == null) {
                        open(stream);
                    }
                });
    }

    private void open(NodeStream stream) {
        var store = new ConfirmedStore(writer, stream, context.scheduler());

        var opened =
                new ClientAppends.Lanes(
                        new Lane(context, WritePath.MEMBERS, null, stream::call),
                        new Lane(
                                context,
                                WritePath.STORE,
                                new StorePlace(store, context),
                                stream::call),
                        new Lane(context, WritePath.JOURNAL, groups, stream::call));
        lanes = opened;
        stream.onClose(
                () -> {
                    lanes = null;
                    opened.close(stream.isDrained());
                });
        node.sessions().use(stream, List.copyOf(opened.packing()));
        node.mirrors().use(store);
        if (context.config().store() != null) {
            context.scheduler().execute(store::check);
        }
    }

    AppendStream openAppends(String pluginId, Connection client) {
        Channel channel = client.channel();
        var appends =
                new ClientAppends(
                        clients.incrementAndGet(),
                        RunningProtocols.name(pluginId),
                        channel.eventLoop(),
                        () -> {
                            var _ = channel.close();
                        },
                        () -> lanes);
        var _ = channel.closeFuture().addListener(_ -> appends.closed());
        return appends;
    }
}
