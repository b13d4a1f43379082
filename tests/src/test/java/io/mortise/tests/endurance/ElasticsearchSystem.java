// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.endurance;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.spi.testing.FreePorts;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** An Elasticsearch of one node, started from its libraries. */
final class ElasticsearchSystem extends HttpApiSystem {
    private static final String MAIN =
            """
            import org.elasticsearch.common.logging.LogConfigurator;
            import org.elasticsearch.common.settings.Settings;
            import org.elasticsearch.node.InternalSettingsPreparer;
            import org.elasticsearch.node.Node;
            import org.elasticsearch.transport.Netty4Plugin;

            void main(String[] arguments) throws Exception {
                Settings settings = Settings.builder()
                        .put("path.home", arguments[0])
                        .put("http.port", arguments[1])
                        .put("transport.port", arguments[2])
                        .put("network.host", "127.0.0.1")
                        .put("discovery.type", "single-node")
                        .put("cluster.routing.allocation.disk.threshold_enabled", false)
                        .build();
                LogConfigurator.configureWithoutConfig(settings);
                var environment = InternalSettingsPreparer.prepareEnvironment(settings, Map.of(), null, () -> "test");
                new Node(environment, List.of(Netty4Plugin.class), false) {}.start();
                Thread.currentThread().join();
            }
            """;

    ElasticsearchSystem(Path parent) throws Exception {
        super(parent.resolve("elasticsearch"));
        Path main = Files.writeString(folder.resolve("Main.java"), MAIN);
        start(java("elasticsearch", "" + main, "" + folder, "" + port(), "" + FreePorts.next()));
    }

    @Override
    public void prepareSink(String place) throws Exception {
        String index =
                """
                {"mappings": {"dynamic": false, "properties": {"id": {"type": "long"}}}}
                """;
        request("PUT", "/" + place, index, "Content-Type", "application/json");
    }

    @Override
    public List<String> read(String place) throws Exception {
        request("POST", "/" + place + "/_refresh", "");
        JsonNode result = JSON.readTree(request("GET", "/" + place + "/_search?size=10000", ""));
        return result.findValues("_source").stream().map(JsonNode::toString).toList();
    }
}
