// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.notice;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.mortise.kernel.node.NodeService;
import io.mortise.tests.cluster.ClusterProcesses;
import io.mortise.tests.process.AdminClient;
import io.mortise.tests.process.BrokerProcess;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;

/** One further jar gives an unchanged distribution routes, an alarm and a stored definition. */
@Tag("system")
@Timeout(600)
class NoticeModuleTest {
    private static final String TEXT = "disks are replaced on Friday";
    private static final String ALARMS = "mortise_broker_alarms{alarm=\"maintenance\"}";

    @Test
    void aModuleNeedsNoChangeOfTheKernel(@TempDir Path folder) throws Exception {
        Path home = BrokerProcess.copyWithoutCache(folder.resolve("home"));
        writeModule(home.resolve("lib/kernel/mortise-notice.jar"));
        try (var cluster = new ClusterProcesses(folder, 3, "", "electionTimeoutMillis: 4000")) {
            List<Integer> ids = List.of(0, 1, 2, cluster.addBrokerNode());
            ids.forEach(id -> cluster.node(id).installFrom(home));
            int active = cluster.start().awaitInSync();
            var api = new AdminClient(cluster.node(active));
            assertThat(api.metric(ALARMS)).isZero();
            assertThat(api.call("GET", "/openapi.json").path("paths").has("/notice")).isTrue();

            api.call("PUT", "/notice/text", Map.of("text", TEXT));

            Set<Integer> answering = new HashSet<>();
            for (int id : ids) {
                var node = new AdminClient(cluster.node(id));
                cluster.await(
                        "the notice on node " + id,
                        () -> node.call("GET", "/notice").path("text").asText().equals(TEXT));
                answering.add(node.call("GET", "/notice").path("nodeId").asInt());
            }
            assertThat(answering).hasSameSizeAs(ids);
            assertThatThrownBy(() -> api.call("DELETE", "/notice/text?dryRun=true"))
                    .hasMessageContaining("dryRun");

            cluster.kill(active);
            var successor = new AdminClient(cluster.node(cluster.awaitActive()));
            assertThat(successor.metric(ALARMS)).isOne();
            assertThat(successor.call("GET", "/health").path("alarms").toString()).contains(TEXT);

            successor.call("DELETE", "/notice/text");
            assertThat(successor.metric(ALARMS)).isZero();
        }
    }

    private static void writeModule(Path file) throws IOException {
        String folder = NoticeService.class.getPackageName().replace('.', '/') + "/";
        try (var jar = new JarOutputStream(Files.newOutputStream(file))) {
            jar.putNextEntry(new JarEntry("META-INF/services/" + NodeService.class.getName()));
            jar.write(NoticeService.class.getName().getBytes(UTF_8));
            for (String name :
                    List.of("NoticeService.class", "NoticeService$Notice.class", "openapi.yaml")) {
                jar.putNextEntry(new JarEntry(folder + name));
                try (InputStream content = NoticeService.class.getResourceAsStream(name)) {
                    requireNonNull(content).transferTo(jar);
                }
            }
        }
    }
}
