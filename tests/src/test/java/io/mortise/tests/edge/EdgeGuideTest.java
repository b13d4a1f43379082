// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.edge;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.connector.testing.TestTools;
import io.mortise.spi.testing.FreePorts;
import io.mortise.tests.process.BrokerProcess;
import io.mortise.tests.process.ChildProcess;
import io.mortise.tests.process.SharedAotCache;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** Runs the commands of docs/edge.md, with connector-kafka, on loopback and free ports. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Tag("no-rerun")
@Tag("system")
class EdgeGuideTest {
    private static final Path PAGE = Path.of(System.getProperty("mortise.root"), "docs/edge.md");
    private static final Pattern BLOCK = Pattern.compile("(?s)```bash\n(.*?)```");
    private static final String READY = "is ready after";
    private static final long MAX_RESIDENT_MEGABYTES = 200;

    /** The blocks of the page, in their order. */
    private enum Step {
        START_CLOUD,
        CREATE_TOPICS,
        ASSEMBLE_EDGE,
        START_EDGE,
        CONNECT,
        DEVICE,
        APPLICATION
    }

    @TempDir private Path cloud;
    @TempDir private Path edge;
    private final List<ChildProcess> processes = new ArrayList<>();
    private List<String> blocks;
    private ChildProcess edgeBroker;

    @BeforeEach
    void followTheSetUp() throws Exception {
        TestTools.require("openssl", "kcat", "mosquitto_pub", "mosquitto_sub");
        SharedAotCache.ensure(BrokerProcess.distribution());
        String page =
                Files.readString(PAGE)
                        .replaceAll("\\w+\\.example\\.com", "localhost")
                        .replace("../edge", edge.toString())
                        .replace("0.0.0.0", "127.0.0.1")
                        .replaceAll("\\b9094\\b", Integer.toString(FreePorts.next()))
                        .replaceAll("\\b8883\\b", Integer.toString(FreePorts.next()))
                        .replace("bin/mortise start", "exec bin/mortise start");
        blocks = BLOCK.matcher(page).results().map(it -> it.group(1)).toList();
        assertThat(blocks).hasSameSizeAs(Step.values());

        shell(
                        cloud,
                        "cp -r '%1$s'/{bin,conf} . && ln -s '%1$s'/{lib,plugins,connectors} ."
                                .formatted(BrokerProcess.distribution()))
                .succeeds();
        ChildProcess cloudBroker =
                start(
                        cloud,
                        Step.START_CLOUD,
                        "mqtt",
                        "amqp",
                        "amqp-management",
                        "amqp-prometheus",
                        "rocketmq",
                        "rocketmq-grpc");
        cloudBroker.await(READY);
        shell(cloud, block(Step.ASSEMBLE_EDGE)).succeeds();
        edgeBroker = start(edge, Step.START_EDGE);
        shell(cloud, block(Step.CREATE_TOPICS)).succeeds();
        edgeBroker.await(READY);
        shell(edge, block(Step.CONNECT)).succeeds();
    }

    @AfterEach
    void stop() {
        processes.forEach(ChildProcess::close);
    }

    @Test
    void telemetryGoesUpAndCommandsComeDown() throws Exception {
        ChildProcess device = shell(edge, block(Step.DEVICE));
        assertThat(shell(cloud, block(Step.APPLICATION)).succeeds()).contains("line1/temp 21.5");
        assertThat(device.succeeds()).contains("commands/line1/valve open");
    }

    @Test
    @Tag("deep")
    void worksOffABacklogWithinItsMemory() throws Exception {
        Files.write(edge.resolve("readings"), Readings.of(5_000));
        long idle = edgeMegabytes("VmRSS");
        shell(edge, "bin/mortise connector pause plant7-up").succeeds();
        shell(
                        edge,
                        options(Step.DEVICE)
                                + "seq 20 | xargs -P 20 -I % sh -c \"mosquitto_pub $DEVICE -t"
                                + " factory/% -l < readings\"")
                .succeeds();
        shell(edge, "bin/mortise connector resume plant7-up").succeeds();
        String distinct =
                shell(
                                cloud,
                                options(Step.APPLICATION)
                                        + "kcat $APP -C -q -t plant7.factory -c 100000 -K: | cut"
                                        + " -d, -f1 | sort -u | wc -l")
                        .succeeds();
        assertThat(distinct.lines()).contains("100000");
        long peak = edgeMegabytes("VmHWM");
        System.out.printf("Resident memory: %d MB idle, %d MB at the peak%n", idle, peak);
        assertThat(peak).isLessThanOrEqualTo(MAX_RESIDENT_MEGABYTES);
        assertThat(edgeBroker.output()).doesNotContain("memory-pressure");
    }

    private long edgeMegabytes(String field) throws IOException {
        return Files.readAllLines(Path.of("/proc/" + edgeBroker.process().pid(), "status")).stream()
                .filter(it -> it.startsWith(field))
                .mapToLong(it -> Long.parseLong(it.replaceAll("\\D", "")) >> 10)
                .findFirst()
                .orElseThrow();
    }

    private String block(Step step) {
        return blocks.get(step.ordinal());
    }

    /** Returns the first line of a block, which defines the options of its client. */
    private String options(Step step) {
        return block(step).lines().findFirst().orElseThrow() + "\n";
    }

    /** Starts a broker, without the listeners that would take their standard ports. */
    private ChildProcess start(Path home, Step step, String... unusedListeners) throws Exception {
        var listeners =
                new StringBuilder("listeners:\n  admin: {port: " + FreePorts.next() + "}\n");
        for (String name : unusedListeners) {
            listeners.append("  ").append(name).append(": {enabled: false}\n");
        }
        String quickLogins = "plugins: {auth-builtin: {iterations: 10000}}\n";
        return shell(home, block(step).replace("listeners:\n", quickLogins + listeners));
    }

    private ChildProcess shell(Path home, String script) throws IOException {
        var builder =
                new ProcessBuilder("bash", "-euo", "pipefail", "-c", script)
                        .directory(home.toFile());
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        if (home.equals(cloud)) {
            builder.environment().put("MORTISE_JAVA_OPTS", "-Xmx256m -XX:TieredStopAtLevel=1");
        }
        processes.add(new ChildProcess(builder, null, Duration.ofMinutes(3)));
        return processes.getLast();
    }
}
