// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.listener;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufOutputStream;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.FileRegion;
import io.netty.handler.ssl.SslHandler;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.WritableByteChannel;

import javax.net.ssl.SSLEngine;

/**
 * TLS between two nodes, which a plugin must not notice on a relayed connection. A plugin that
 * found an {@link SslHandler} in its pipeline would take the other node's certificate for the
 * client's, and one that finds none may write file regions.
 */
public final class TunnelTls extends ChannelDuplexHandler {
    private final SslHandler tls;

    public TunnelTls(SSLEngine engine) {
        this.tls = new SslHandler(engine);
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise)
            throws Exception {
        tls.write(ctx, message instanceof FileRegion region ? load(ctx, region) : message, promise);
    }

    private static ByteBuf load(ChannelHandlerContext ctx, FileRegion region) throws IOException {
        ByteBuf bytes = ctx.alloc().ioBuffer(Math.toIntExact(region.count()));
        try (WritableByteChannel target = Channels.newChannel(new ByteBufOutputStream(bytes))) {
            while (region.transferred() < region.count()) {
                region.transferTo(target, region.transferred());
            }
            return bytes;
        } catch (IOException | RuntimeException failed) {
            bytes.release();
            var _ = ctx.close(); // The stream would have a gap.
            throw failed;
        } finally {
            region.release();
        }
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) throws Exception {
        tls.handlerAdded(ctx);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) throws Exception {
        tls.handlerRemoved(ctx);
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) throws Exception {
        tls.channelActive(ctx);
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) throws Exception {
        tls.channelInactive(ctx);
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) throws Exception {
        tls.channelReadComplete(ctx);
    }

    @Override
    public void flush(ChannelHandlerContext ctx) throws Exception {
        tls.flush(ctx);
    }

    @Override
    public void read(ChannelHandlerContext ctx) throws Exception {
        tls.read(ctx);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) throws Exception {
        tls.channelRead(ctx, message);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) throws Exception {
        tls.userEventTriggered(ctx, event);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) throws Exception {
        tls.exceptionCaught(ctx, cause);
    }

    @Override
    public void close(ChannelHandlerContext ctx, ChannelPromise promise) throws Exception {
        tls.close(ctx, promise);
    }
}
