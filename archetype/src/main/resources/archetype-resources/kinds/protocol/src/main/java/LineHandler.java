package ${package};

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;

/** The Netty handler that forwards the events of a channel to its {@link LineConnection}. */
final class LineHandler extends SimpleChannelInboundHandler<ByteBuf> {
    private final LineConnection client;

    LineHandler(LineConnection client) {
        this.client = client;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf line) {
        client.publish(line);
    }

    /**
     * Applies backpressure after each batch of reads: reading pauses if the broker cannot accept
     * more messages or the client is slow to read the responses.
     */
    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        client.checkPressure();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (context.channel().isWritable()) {
            client.unpause(LineConnection.WRITING);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        client.closed();
    }

    /**
     * Closes this connection after an error, such as a line that is too long. Other connections are
     * not affected.
     */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        client.end(String.valueOf(cause.getMessage()));
    }
}
