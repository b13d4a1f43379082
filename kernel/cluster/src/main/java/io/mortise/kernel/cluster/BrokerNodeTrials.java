// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster;

import io.mortise.kernel.cluster.peer.PeerException;
import io.mortise.kernel.metadata.NodeJson;
import io.mortise.kernel.metadata.PluginEntry;
import io.mortise.kernel.plugin.BundlePeers.NodeState;
import io.mortise.kernel.plugin.MemberBundles;
import io.mortise.kernel.plugin.PluginState;
import io.mortise.kernel.stream.NodeStream;
import io.mortise.kernel.stream.Op;
import io.mortise.kernel.stream.Request;
import io.mortise.kernel.stream.Wire;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.runtime.Scheduler;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;

/**
 * Has the connected broker nodes test a bundle before it is installed, as the members do. They have
 * no port for other nodes, so the request travels on their streams. It also knows the plugins that
 * have failed on them. Thread-safe.
 */
public final class BrokerNodeTrials {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerNodeTrials.class);

    /** A request or a response of the {@link BundleProtocol}. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Frame(byte[] bytes) implements Request {
        static Frame read(ByteBuf in) {
            return new Frame(Wire.getBytes(in));
        }

        @Override
        public Op op() {
            return Op.STAGE_PLUGIN;
        }

        @Override
        public void write(ByteBuf out) {
            Wire.putBytes(out, bytes);
        }
    }

    /** A plugin that does not run on a broker node although it should. */
    public record FailedPlugin(String id, @Nullable String version, String reason) {}

    /**
     * A broker node's report after it has followed the cluster's plugins.
     *
     * @param followedVersion the version of the metadata that it has followed
     */
    public record FailedPlugins(long followedVersion, List<FailedPlugin> plugins)
            implements Request {
        static FailedPlugins read(ByteBuf in) {
            return NodeJson.decode(in, FailedPlugins.class);
        }

        @Override
        public Op op() {
            return Op.FAILED_PLUGINS;
        }

        @Override
        public void write(ByteBuf out) {
            out.writeBytes(NodeJson.encode(this));
        }
    }

    private final Map<Integer, FailedPlugins> reports = new ConcurrentSkipListMap<>();
    private final Map<Integer, NodeStream> streams = new ConcurrentSkipListMap<>();
    private final Scheduler scheduler;

    public BrokerNodeTrials(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    /** Makes a broker node answer the requests on its stream. Call it on the stream's loop. */
    public static void serve(NodeStream stream, MemberBundles bundles, Executor executor) {
        stream.on(
                Op.STAGE_PLUGIN,
                Frame::read,
                (request, reply) ->
                        reply.sendWhenDone(
                                CompletableFuture.supplyAsync(
                                        () ->
                                                new Frame(
                                                        BundleProtocol.CALL.answer(
                                                                request.bytes,
                                                                it ->
                                                                        BundleProtocol.respond(
                                                                                bundles, it))),
                                        executor)));
    }

    /** Adds a node until its stream closes. Call it on the stream's loop. */
    public void attach(int nodeId, NodeStream stream) {
        streams.put(nodeId, stream);
        stream.on(Op.FAILED_PLUGINS, FailedPlugins::read, (it, _) -> reports.put(nodeId, it));
        stream.onClose(
                () -> {
                    if (streams.remove(nodeId, stream)) {
                        reports.remove(nodeId);
                    }
                });
    }

    /** Returns true if a node that sends reports has not followed a version of the metadata yet. */
    boolean anyIsBehind(long version) {
        return reports.values().stream().anyMatch(it -> it.followedVersion < version);
    }

    /** Returns the state of a plugin on the nodes where it has failed. */
    List<NodeState> failuresOf(String pluginId) {
        List<NodeState> states = new ArrayList<>();
        reports.forEach(
                (nodeId, report) -> {
                    for (FailedPlugin it : report.plugins) {
                        if (it.id.equals(pluginId)) {
                            states.add(
                                    new NodeState(
                                            nodeId,
                                            it.version,
                                            PluginState.FAILED.name(),
                                            it.reason));
                        }
                    }
                });
        return states;
    }

    /**
     * Asks one node after the other. A node that does not answer is skipped. Blocks.
     *
     * @throws RefusedException if one refuses the bundle
     */
    void stage(PluginEntry entry, Duration timeout) {
        streams.forEach(
                (nodeId, stream) -> {
                    try {
                        var _ = call(stream, BundleProtocol.staging(entry), timeout).result();
                    } catch (RefusedException refused) {
                        throw BundleProtocol.refusedBy(
                                nodeId, "plugin '" + entry.id() + "'", refused);
                    } catch (CompletionException silent) {
                        LOG.warn(
                                "Broker node {} has not tested plugin {}: {}",
                                nodeId,
                                entry.id(),
                                PeerException.of(silent).getMessage());
                    }
                });
    }

    private BundleProtocol.Response call(
            NodeStream stream, BundleProtocol.Request request, Duration timeout) {
        CompletableFuture<byte[]> response =
                stream.call(new Frame(BundleProtocol.CALL.request().encode(request)))
                        .thenApply(Wire::getBytes);
        Registration timer =
                scheduler.schedule(
                        () -> response.completeExceptionally(new IOException("it does not answer")),
                        timeout.toNanos());
        return BundleProtocol.CALL
                .response()
                .decode(response.whenComplete((_, _) -> timer.close()).join());
    }
}
