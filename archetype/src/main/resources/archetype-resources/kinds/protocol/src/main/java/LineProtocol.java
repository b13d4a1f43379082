package ${package};

import io.mortise.spi.protocol.Detector;
import io.mortise.spi.protocol.ListenerSpec;
import io.mortise.spi.protocol.Protocol;
import io.mortise.spi.protocol.ProtocolContext;
import io.mortise.spi.protocol.ProtocolProvider;

/**
 * The entry point of the plugin. A client sends the lines {@code LOGIN}, {@code PUB} and {@code
 * SUB}. Each is answered in order, with {@code OK} or with {@code ERROR} and the reason. README.md
 * describes them.
 */
public final class LineProtocol implements ProtocolProvider {
    private static final int DEFAULT_PORT = 7000;
    private static final int LOGIN_TIMEOUT_SECONDS = 30;

    @Override
    public Protocol start(ProtocolContext context) {
        var server = new LineServer(context);
        // The listener's name is its key under "listeners:" in mortise.yaml. The kernel closes the
        // listener, so the plugin does not have to.
        context.listen(
                new ListenerSpec(
                        context.pluginId(), DEFAULT_PORT, Detector.ANY, LOGIN_TIMEOUT_SECONDS),
                server::accept);
        return server;
    }
}
