package ${package};

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.protocol.ConnectedClient;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;

import java.util.List;
import java.util.Map;

/** Forwards the events of a channel and the kernel's requests to a {@link LineConnection}. */
final class LineHandler extends SimpleChannelInboundHandler<ByteBuf> implements ConnectedClient {
    private final LineConnection client;

    LineHandler(LineConnection client) {
        this.client = client;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf line) {
        if (ByteBufUtil.isText(line, UTF_8)) {
            client.received(new Command(line.toString(UTF_8)));
        } else {
            client.end("the line is not valid UTF-8");
        }
    }

    /** Pauses reading after a batch of reads if the client is slow to read the responses. */
    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        client.checkPressure();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (context.channel().isWritable()) {
            client.writable();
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

    @Override
    public Activity activity() {
        return new Activity(List.of(), 0, Map.of(), client.sessionId());
    }

    /** Called when the login has expired or was revoked, or an operator disconnects the client. */
    @Override
    public void disconnect(String reason) {
        client.end(reason);
    }
}
