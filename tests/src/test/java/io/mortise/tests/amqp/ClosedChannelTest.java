// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.kernel.config.UsersFile;
import io.mortise.protocol.amqp.codec.method.BasicPublish;
import io.mortise.protocol.amqp.codec.method.ChannelClose;
import io.mortise.protocol.amqp.codec.method.ChannelCloseOk;
import io.mortise.protocol.amqp.codec.method.ChannelOpen;
import io.mortise.protocol.amqp.codec.method.ChannelOpenOk;
import io.mortise.tests.login.QuickPasswords;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

/** A client that publishes and closes its channel at once. */
class ClosedChannelTest {
    /** {@code ann} may write to every exchange, but to no topic of MQTT's. */
    private static final String USERS =
            """
            users:
              - {name: ann, password: change-me}
            rules:
              - {principal: "User:ann", pattern: "*", resource: exchange}
            """;

    @Test
    void hearsFirstWhatIsRefused(@TempDir Path data) throws Exception {
        try (AmqpBroker broker =
                        AmqpBroker.start(
                                EmbeddedBroker.builder(data)
                                        .config(QuickPasswords.CONFIG)
                                        .plugins("protocol-amqp", "auth-builtin", "storage-segment")
                                        .users(UsersFile.read("users.yaml", USERS)));
                RawClient client =
                        RawClient.open(broker.broker().port("amqp"), "ann", "change-me")) {
            for (String exchange : new String[] {"amq.topic", "nowhere"}) {
                client.publish(new BasicPublish(0, exchange, "plant.press", false, false));
                client.send(1, new ChannelClose(200, "bye", 0, 0));
                int code = client.expect(ChannelClose.class).replyCode();
                assertThat(code).isEqualTo(exchange.equals("nowhere") ? 404 : 403);
                client.expect(ChannelCloseOk.class);
                client.send(1, new ChannelCloseOk());
                client.send(1, new ChannelOpen(""));
                client.expect(ChannelOpenOk.class);
            }
        }
    }
}
