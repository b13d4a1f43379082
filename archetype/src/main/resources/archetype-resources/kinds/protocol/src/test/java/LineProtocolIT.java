package ${package};

import io.mortise.testing.protocol.Login;
import io.mortise.testing.protocol.ProtocolClient;
import io.mortise.testing.protocol.ProtocolTck;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;

/** Runs Mortise's protocol kit against the bundle, after Maven has packaged it. */
class LineProtocolIT extends ProtocolTck {
    @Override
    protected Path bundle(Path scratch) {
        return Path.of(System.getProperty("plugin.bundle"));
    }

    @Override
    protected String listener() {
        return "${artifactId}";
    }

    @Override
    protected ProtocolClient connect(InetSocketAddress address, @Nullable Login login)
            throws IOException {
        return new LineClient(address, login);
    }
}
