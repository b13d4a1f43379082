package ${package};

import io.mortise.connections.EventLoopConnections;
import io.mortise.connections.ServedLoops;
import io.netty.channel.EventLoop;

/** The connections of one event loop. State that they share, such as a decoder, belongs here. */
final class LineLoop extends EventLoopConnections<LineConnection> implements ServedLoops.Member {
    LineLoop(EventLoop executor) {
        super(executor);
    }

    @Override
    public LineLoop loop() {
        return this;
    }
}
