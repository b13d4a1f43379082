// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.traffic.TrafficReport.ClientUse;
import io.mortise.kernel.traffic.TrafficReport.TopicUse;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Address;
import io.mortise.spi.testing.FakeClock;
import io.netty.util.concurrent.ImmediateEventExecutor;

import org.junit.jupiter.api.Test;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

class TrafficRecorderTest {
    private final TrafficRecorder recorder = new TrafficRecorder(new FakeClock());
    private final LoopTraffic loop = recorder.open("protocol-x", ImmediateEventExecutor.INSTANCE);

    private ConnectionMeter client(int port, String tenant) {
        var meter =
                new ConnectionMeter(
                        loop, new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        meter.identify("c" + port, new TenantId(tenant));
        return meter;
    }

    private TrafficReport report() {
        return recorder.collect().getFirst();
    }

    @Test
    void separatesTopicsTenantsAndIntervals() {
        ConnectionMeter first = client(1, "acme");
        Stream.of("a/x", "a", "ab/x", "a/y", "/x", "$SYS/x")
                .forEach(it -> first.published(Address.of(it), 10));
        client(2, "other").delivered(Address.of("a/x"), 7);

        assertThat(
                        report().topics().stream()
                                .collect(
                                        Collectors.toMap(
                                                it -> it.tenant() + " " + it.topic(),
                                                TopicUse::volume)))
                .isEqualTo(
                        Map.of(
                                "acme a",
                                new Volume(3, 30, 0, 0),
                                "acme ab",
                                new Volume(1, 10, 0, 0),
                                "acme mqtt",
                                new Volume(1, 10, 0, 0),
                                "other a",
                                new Volume(0, 0, 1, 7)));
        first.published(Address.of("$SYS/x"), 1);
        assertThat(report().clients())
                .map(ClientUse::volume)
                .containsExactly(new Volume(1, 1, 0, 0));
    }

    @Test
    void countsAllClientsOfATopicAndNamesTheBusiest() {
        ConnectionMeter busy = client(1, "acme");
        int others = 2 * LoopTraffic.MAX_FLOWS;
        for (int i = 0; i < others; i++) {
            busy.published(Address.of("a"), 1);
            client(2 + i, "acme").published(Address.of("a"), 1);
        }

        TopicUse use = report().topics().getFirst();
        assertThat(use.volume().messagesIn()).isEqualTo(2L * others);
        assertThat(use.busiest())
                .hasSize(5)
                .anyMatch(it -> it.name().equals("c1") && it.volume().messagesIn() == others);
    }

    @Test
    void countsStoredDollarAddressesInTheCatchAllTopic() {
        client(1, "acme").delivered(Address.of("$aws/things/a"), 7);

        assertThat(report().topics()).map(TopicUse::topic).containsExactly("mqtt");
    }

    @Test
    void boundsTheTopicsOfAnInterval() {
        ConnectionMeter client = client(1, "acme");
        for (int i = 0; i <= TrafficRecorder.MAX_ENTRIES; i++) {
            client.published(Address.of("t" + i), 1);
        }

        assertThat(report().topics()).hasSize(TrafficRecorder.MAX_ENTRIES);
    }

    @Test
    void keepsPendingCountsWithTheirTenantWhenAClientIsIdentifiedAgain() {
        ConnectionMeter meter = client(1, "acme");
        Stream.of("a/x", "a/y").forEach(it -> meter.delivered(Address.of(it), 3));
        meter.identify("c1", new TenantId("other"));
        meter.delivered(Address.of("a/x"), 5);

        assertThat(report().topics())
                .map(it -> it.tenant() + " " + it.volume().bytesOut())
                .containsExactlyInAnyOrder("acme 6", "other 5");
    }
}
