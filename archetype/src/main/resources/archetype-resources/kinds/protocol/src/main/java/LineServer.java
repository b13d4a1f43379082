package ${package};

import io.mortise.connections.ServedLoops;
import io.mortise.spi.protocol.Connection;
import io.mortise.spi.protocol.Protocol;
import io.mortise.spi.protocol.ProtocolContext;
import io.netty.handler.codec.LineBasedFrameDecoder;

/** The running protocol. Sets up accepted connections and closes them when the plugin stops. */
final class LineServer implements Protocol {
    private final ProtocolContext context;
    private final int maxLineBytes;
    private final ServedLoops<LineLoop> loops = new ServedLoops<>(LineLoop::new);

    LineServer(ProtocolContext context) {
        this.context = context;
        this.maxLineBytes = Math.toIntExact(context.config().integer("maxLineBytes"));
    }

    /** Sets up an accepted connection. Called on the connection's event loop. */
    void accept(Connection accepted) {
        var client =
                new LineConnection(accepted, loops.accept(accepted), context.broker().security());
        accepted.channel()
                .pipeline()
                .addLast(new LineBasedFrameDecoder(maxLineBytes))
                .addLast(new LineHandler(client));
    }

    @Override
    public boolean ready() {
        return true;
    }

    /** Writes the reason for the shutdown, and closes all connections. */
    @Override
    public void drain(long timeoutNanos) {
        loops.drain(
                loop -> loop.forEach(client -> client.end("the line protocol plugin is stopping")),
                context.clock(),
                timeoutNanos);
    }

    @Override
    public void close() {
        // The kernel closes the listener and the sessions.
    }
}
