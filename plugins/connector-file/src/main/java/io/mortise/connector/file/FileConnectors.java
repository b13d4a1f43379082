// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.file;

import io.mortise.spi.Registration;
import io.mortise.spi.connector.Connector;
import io.mortise.spi.connector.ConnectorProvider;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.plugin.PluginContext;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Provides the file sink and the file source. */
public final class FileConnectors implements ConnectorProvider {
    private volatile List<Connector> connectors = List.of();

    @Override
    public Registration start(PluginContext context, Path directory) {
        List<Path> folders = new ArrayList<>(List.of(directory));
        new Settings(context.config().values())
                .list("folders").stream().map(Path::of).forEach(folders::add);
        var allowed = new Folders(folders);
        connectors = List.of(new FileSink(allowed), new FileSource(allowed));
        return () -> connectors = List.of();
    }

    @Override
    public List<Connector> connectors() {
        return connectors;
    }
}
