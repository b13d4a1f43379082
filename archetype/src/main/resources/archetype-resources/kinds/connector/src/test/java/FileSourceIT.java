package ${package};

import io.mortise.spi.connector.ConnectorProvider;
import io.mortise.spi.connector.SourceConnector;
import io.mortise.testing.bundle.PluginBundle;

import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the tests of {@link FileSourceTest} on the packaged bundle, inside Felix. */
class FileSourceIT extends FileSourceTest {
    @RegisterExtension static final PluginBundle BUNDLE = PluginBundle.packaged();

    @Override
    protected SourceConnector connector() {
        return BUNDLE.provider(ConnectorProvider.class).connectors().stream()
                .filter(SourceConnector.class::isInstance)
                .map(SourceConnector.class::cast)
                .findFirst()
                .orElseThrow();
    }
}
