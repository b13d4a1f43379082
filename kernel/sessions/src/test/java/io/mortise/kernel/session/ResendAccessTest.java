// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.state.StateLog;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Session.End;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A message in flight is sent again only to a client that may still read it. */
class ResendAccessTest {
    @ParameterizedTest
    @CsvSource({"t/#, 1", "t/#, 2", "$share/g/t/#, 2"})
    void aDeniedMessageIsNotSentAgainAndBlocksNoOthers(String filter, int qos) {
        World world = new World(1);
        world.topics.add("t", 1);
        Client first = world.connected("s", false, 3600, 10);
        first.answers = false;
        first.subscribe(filter, qos);
        Client publisher = world.connected("p");
        publisher.publish("t/secret", "secret", qos);
        publisher.publish("t/open", "open", qos);
        world.run(100);
        assertThat(first.payloads()).containsExactly("secret", "open");
        first.close(End.ABNORMAL);

        world.denied.add("READ t/secret");
        Client second = world.connected("s", false, 3600, 10);
        world.run(100);

        assertThat(second.payloads()).containsExactly("open");
        assertThat(
                        ((OnlineSession) world.registry.holder(StateLog.key(TenantId.DEFAULT, "s")))
                                .inFlight()
                                .size())
                .isZero();
    }
}
