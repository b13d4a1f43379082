package ${package};

import io.mortise.spi.connector.ConnectorProvider;
import io.mortise.spi.connector.SinkConnector;
import io.mortise.testing.bundle.PluginBundle;

import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the tests of {@link FileSinkTest} on the packaged bundle, inside Felix. */
class FileSinkIT extends FileSinkTest {
    @RegisterExtension static final PluginBundle BUNDLE = PluginBundle.packaged();

    @Override
    protected SinkConnector connector() {
        return BUNDLE.provider(ConnectorProvider.class).connectors().stream()
                .filter(SinkConnector.class::isInstance)
                .map(SinkConnector.class::cast)
                .findFirst()
                .orElseThrow();
    }
}
