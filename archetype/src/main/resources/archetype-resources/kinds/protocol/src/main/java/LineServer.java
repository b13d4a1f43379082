package ${package};

import io.mortise.connections.ServedLoops;
import io.mortise.spi.Registration;
import io.mortise.spi.protocol.Connection;
import io.mortise.spi.protocol.Protocol;
import io.mortise.spi.protocol.ProtocolContext;
import io.netty.handler.codec.LineBasedFrameDecoder;

/** The running protocol. Sets up accepted connections and closes them when the plugin stops. */
final class LineServer implements Protocol {
    private final ProtocolContext context;
    private final int maxLineBytes;
    private final ServedLoops<LineLoop> loops = new ServedLoops<>(LineLoop::new);
    private final Registration revocations;

    LineServer(ProtocolContext context) {
        this.context = context;
        this.maxLineBytes = Math.toIntExact(context.config().integer("maxLineBytes"));
        this.revocations = context.broker().security().onRevoked(loops::revoke);
    }

    /** Sets up an accepted connection. Called on the connection's event loop. */
    void accept(Connection accepted) {
        var client = new LineConnection(accepted, loops.accept(accepted), context.broker());
        accepted.channel()
                .pipeline()
                .addLast(new LineBasedFrameDecoder(maxLineBytes))
                .addLast(new LineHandler(client));
        client.login();
    }

    @Override
    public boolean ready() {
        return true;
    }

    /** Writes the pending responses and the reason for the shutdown, and closes all connections. */
    @Override
    public void drain(long timeoutNanos) {
        loops.drain(
                loop -> loop.forEach(client -> client.end("the line protocol plugin is stopping")),
                context.clock(),
                timeoutNanos);
    }

    @Override
    public void close() {
        revocations.close();
    }
}
