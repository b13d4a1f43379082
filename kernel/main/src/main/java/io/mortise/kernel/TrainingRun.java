// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.broker.ClusterRoles;
import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.kernel.plugin.PluginWarmUp;
import io.mortise.spi.broker.Broker.Endpoint;
import io.mortise.spi.protocol.WarmUpClient;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Runs the broker for an AOT cache training run, which another process controls. Prints {@code
 * listener NAME PORT} for each listener, and then {@code ready}. For each input line {@code
 * PROTOCOL MESSAGES}, that protocol's client exchanges messages, and a line reports the result. The
 * line {@code replication ENTRIES PORT PORT PORT} replicates Raft entries instead. Stops when the
 * standard input ends, so it never outlives that process.
 */
final class TrainingRun {
    private TrainingRun() {}

    /**
     * Starts the broker and serves until the standard input ends.
     *
     * @param builder configured to listen on free ports
     * @param folder the configuration directory
     * @param started performs the steps that follow an ordinary start
     */
    static void serve(EmbeddedBroker.Builder builder, Path folder, Consumer<EmbeddedBroker> started)
            throws IOException, InterruptedException {
        try (EmbeddedBroker broker = builder.start()) {
            started.accept(broker);
            for (Endpoint endpoint : broker.endpoints()) {
                System.out.println("listener " + endpoint.listener() + " " + endpoint.port());
            }
            System.out.println("ready");
            var commands = new BufferedReader(new InputStreamReader(System.in, UTF_8));
            for (String line = commands.readLine(); line != null; line = commands.readLine()) {
                List<String> words = List.of(line.split(" "));
                List<Integer> numbers = words.stream().skip(1).map(Integer::valueOf).toList();
                System.out.println(
                        words.getFirst().equals("replication")
                                ? replicate(
                                        folder,
                                        numbers.getFirst(),
                                        numbers.subList(1, numbers.size()))
                                : exchange(broker, words.getFirst(), numbers.getFirst()));
            }
        }
    }

    /** A failure is only reported, because a busy machine or a taken port can cause it. */
    private static String replicate(Path folder, int entries, List<Integer> ports)
            throws InterruptedException {
        Optional<ClusterRoles> cluster = ClusterRoles.find();
        if (cluster.isEmpty()) {
            return "replication: not installed";
        }
        try {
            cluster.get().trainReplication(folder, ports, entries);
            return "replication: " + entries + " entries applied";
        } catch (IOException failed) {
            return "replication: incomplete, because " + failed.getMessage();
        }
    }

    private static String exchange(EmbeddedBroker broker, String protocol, int messages)
            throws IOException {
        WarmUpClient client =
                new PluginWarmUp(broker.plugins()).clients().get("protocol-" + protocol);
        if (client == null) {
            return protocol + ": no such listener";
        }
        try (var dialer = broker.newDialer()) {
            return protocol
                    + ": "
                    + client.exchangeMessages(dialer, messages)
                    + " messages sent and received";
        } catch (IOException failed) {
            throw new IOException("listener '" + protocol + "': " + failed, failed);
        }
    }
}
