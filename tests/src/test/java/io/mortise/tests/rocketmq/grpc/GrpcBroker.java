// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.rocketmq.grpc;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.tests.cluster.PassiveEntry;
import io.mortise.tests.login.QuickPasswords;

import java.nio.file.Path;

/** A broker in this JVM, with clients that are closed with it. */
final class GrpcBroker extends GrpcClients {
    final EmbeddedBroker broker;

    GrpcBroker(EmbeddedBroker broker) {
        super(
                address(broker, "rocketmq"),
                address(broker, "rocketmq"),
                address(broker, "rocketmq-grpc"));
        this.broker = broker;
    }

    /** Asks for a check-back soon, and again and again. */
    static EmbeddedBroker.Builder builder(Path data) {
        return EmbeddedBroker.builder(data)
                .plugins("storage-segment", "auth-builtin", "protocol-kafka", "protocol-rocketmq")
                .config(
                        "plugins: {protocol-rocketmq: {transactionTimeOut: 500,"
                                + " transactionCheckInterval: 500, transactionCheckMax: 1000}, "
                                + QuickPasswords.SETTING
                                + "}");
    }

    static GrpcBroker start(Path data) throws Exception {
        return new GrpcBroker(PassiveEntry.start(builder(data)));
    }

    String address(String listener) {
        return address(broker, listener);
    }

    private static String address(EmbeddedBroker broker, String listener) {
        return "127.0.0.1:" + broker.port(listener);
    }

    @Override
    public void close() {
        try (broker) {
            super.close();
        }
    }
}
