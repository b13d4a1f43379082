// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.kernel.plugin.PluginWarmUp;
import io.mortise.spi.broker.Broker.Endpoint;
import io.mortise.spi.protocol.WarmUpClient;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.function.Consumer;

/**
 * Runs the broker for an AOT cache training run, which another process controls. Prints {@code
 * listener NAME PORT} for each listener, and then {@code ready}. For each input line {@code
 * PROTOCOL MESSAGES}, that protocol's client exchanges messages, and a line reports the result.
 * Stops when the standard input ends, so it never outlives that process.
 */
final class TrainingRun {
    private TrainingRun() {}

    /**
     * Starts the broker and serves until the standard input ends.
     *
     * @param builder configured to listen on free ports
     * @param started performs the steps that follow an ordinary start
     */
    static void serve(EmbeddedBroker.Builder builder, Consumer<EmbeddedBroker> started)
            throws IOException, InterruptedException {
        try (EmbeddedBroker broker = builder.start()) {
            started.accept(broker);
            for (Endpoint endpoint : broker.endpoints()) {
                System.out.println("listener " + endpoint.listener() + " " + endpoint.port());
            }
            System.out.println("ready");
            var commands = new BufferedReader(new InputStreamReader(System.in, UTF_8));
            for (String line = commands.readLine(); line != null; line = commands.readLine()) {
                String[] words = line.split(" ", 2);
                System.out.println(exchange(broker, words[0], Integer.parseInt(words[1])));
            }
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
