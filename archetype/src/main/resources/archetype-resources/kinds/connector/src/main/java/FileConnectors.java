package ${package};

import io.mortise.spi.connector.Connector;
import io.mortise.spi.connector.ConnectorProvider;

import java.util.List;

/** The entry point of the plugin. Lists the connectors that the plugin provides. */
public final class FileConnectors implements ConnectorProvider {
    @Override
    public List<Connector> connectors() {
        return List.of(new FileSink(), new FileSource());
    }
}
