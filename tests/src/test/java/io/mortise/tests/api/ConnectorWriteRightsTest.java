// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.tests.distribution.Shipped;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Connectors that write to a topic of which their author is denied a part. */
class ConnectorWriteRightsTest {
    private static final String PROCESSOR =
            "{'name': 'c', 'plugin': 'connector-copy', 'topics': ['notes'], 'paused': true,"
                    + " 'settings': {%s}}";
    private static final String SOURCE =
            "{'name': 's', 'plugin': 'connector-file', 'topics': ['%s'], 'paused': true,"
                    + " 'settings': {'type': 'source', 'path': 'in/*.log', 'topic': 'factory2'}}";

    @Test
    void aConnectorNeedsEveryAddressOfTheTopicsThatItWrites(@TempDir Path data) throws Exception {
        try (var api = new LiveApi(data, "connector-copy")) {
            Path files =
                    Shipped.jars("connectors").stream()
                            .filter(it -> it.toString().contains("-connector-file-"))
                            .findFirst()
                            .orElseThrow();
            api.upload(200, "/plugins?file=files.jar", Files.readAllBytes(files));
            String ann = api.user("ann", "all connector *", "all topic *");
            api.command(
                    0, "acl", "add", "--deny", "--user=ann", "--operation=write", "factory/+/set");

            for (String definition :
                    List.of(
                            PROCESSOR.formatted("'output.topic': 'factory'"),
                            PROCESSOR.formatted("'output.topic': 'mqtt'"),
                            PROCESSOR.formatted(
                                    "'output.topic': 'out', 'errors.deadletterqueue.topic.name':"
                                            + " 'factory'"),
                            SOURCE.formatted("factory"),
                            SOURCE.formatted("mqtt"),
                            SOURCE.formatted("mq*"))) {
                for (String path : List.of("/connectors", "/connectors/validate")) {
                    assertThat(
                                    api.call(ann, 403, "POST", path, definition)
                                            .path("message")
                                            .asText())
                            .contains("may not write");
                }
            }

            api.call(ann, 200, "POST", "/connectors", SOURCE.formatted("factory2"));
            api.call(
                    ann,
                    200,
                    "POST",
                    "/connectors",
                    PROCESSOR.formatted("'output.topic': 'factory2'"));
            api.call(
                    ann,
                    403,
                    "PATCH",
                    "/connectors/c",
                    "{'settings': {'output.topic': 'factory'}}");
            api.call(ann, 403, "PATCH", "/connectors/s", "{'topics': ['factory', 'factory2']}");
            api.call(ann, 200, "PATCH", "/connectors/c", "{'topics': ['factory']}");
        }
    }
}
