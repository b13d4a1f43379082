package ${package};

import io.mortise.spi.protocol.Detector;
import io.mortise.spi.protocol.ListenerSpec;
import io.mortise.spi.protocol.Protocol;
import io.mortise.spi.protocol.ProtocolContext;
import io.mortise.spi.protocol.ProtocolProvider;

/**
 * The entry point of the plugin. A client sends lines that consist of an address, a space and a
 * text, and the text is published to the address. The response is {@code OK} once the message is as
 * durable as its topic requires, or {@code ERROR} followed by the reason.
 */
public final class LineProtocol implements ProtocolProvider {
    private static final int DEFAULT_PORT = 7000;
    private static final int FIRST_LINE_TIMEOUT_SECONDS = 10;

    @Override
    public Protocol start(ProtocolContext context) {
        var server = new LineServer(context);
        // The listener's name is its key under "listeners:" in mortise.yaml. The kernel closes the
        // listener, so the plugin does not have to.
        context.listen(
                new ListenerSpec(
                        context.pluginId(), DEFAULT_PORT, Detector.ANY, FIRST_LINE_TIMEOUT_SECONDS),
                server::accept);
        return server;
    }
}
