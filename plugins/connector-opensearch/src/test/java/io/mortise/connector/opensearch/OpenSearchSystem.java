// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.opensearch;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.connector.testing.OtherSystem;

import java.net.URI;
import java.util.List;

/**
 * Indices of OpenSearch for the tests of all shipped connectors, which load this class by its name.
 */
public final class OpenSearchSystem implements OtherSystem {
    private final OpenSearchServer server = new OpenSearchServer();

    public OpenSearchSystem() throws Exception {}

    @Override
    public int port() {
        return URI.create(server.directUrl()).getPort();
    }

    /** Creates an index that maps no fields, so that it accepts any value in any field. */
    @Override
    public void prepareSink(String place) throws Exception {
        server.ask("PUT", place, "{\"mappings\": {\"dynamic\": false}}");
    }

    @Override
    public List<String> read(String place) throws Exception {
        return server.documents(place).stream().map(JsonNode::toString).toList();
    }

    @Override
    public boolean hasModesByPlace() {
        return true;
    }

    /** Sets the block that a node sets when its disk is full, or the one that operators set. */
    @Override
    public AutoCloseable enter(Mode mode, String place) throws Exception {
        String block = mode == Mode.FULL ? "read_only_allow_delete" : "write";
        set(place, block, true);
        return () -> set(place, block, false);
    }

    private void set(String index, String block, boolean on) throws Exception {
        server.ask("PUT", index + "/_settings", "{\"index.blocks.%s\": %b}".formatted(block, on));
    }

    @Override
    public void close() throws Exception {
        server.close();
    }
}
