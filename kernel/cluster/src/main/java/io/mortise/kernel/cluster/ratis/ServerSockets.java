// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.ratis;

import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.thirdparty.io.netty.channel.Channel;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.SingleThreadEventLoop;
import org.apache.ratis.thirdparty.io.netty.util.concurrent.EventExecutor;
import org.apache.ratis.util.NettyUtils;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The event loops of a member's gRPC server, through which its sockets can be closed at once. Even
 * gRPC's forced shutdown waits until a last frame is written to each connection. If unsent replies
 * to an unreachable leader fill a socket's buffer, that lasts until TCP gives up.
 */
final class ServerSockets implements AutoCloseable {
    /** A leader has one connection for entries and one for heartbeats. */
    private static final int THREADS = 2;

    private final EventLoopGroup loops =
            NettyUtils.newEventLoopGroup("mortise-raft-server", THREADS, /* useEpoll= */ true);

    /** Starts the threads, which Netty would do only when each gets its first connection. */
    ServerSockets() {
        loops.forEach(loop -> loop.execute(() -> {}));
    }

    /** Makes a server that is built with these parameters use these event loops. */
    void install(Parameters parameters) {
        GrpcConfigKeys.Server.setServicesCustomizer(
                parameters,
                (builder, _) ->
                        builder.bossEventLoopGroup(loops)
                                .workerEventLoopGroup(loops)
                                .channelType(NettyUtils.getServerChannelClass(loops)));
    }

    /** Closes the port and all connections, and discards what they have not sent. */
    void abort() {
        for (EventExecutor loop : loops) {
            loop.submit(() -> abort((SingleThreadEventLoop) loop)).awaitUninterruptibly();
        }
    }

    private static void abort(SingleThreadEventLoop loop) {
        List<Channel> channels = new ArrayList<>();
        loop.registeredChannelsIterator().forEachRemaining(channels::add);
        channels.forEach(it -> it.unsafe().close(it.voidPromise()));
    }

    /** Ends the threads. Call it after the server has closed. */
    @Override
    public void close() {
        loops.shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly();
    }
}
