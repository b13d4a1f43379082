// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.kernel.client.Ban.Target;
import io.mortise.kernel.client.Ban.Type;
import io.mortise.kernel.config.ClientsConfig.Flapping;
import io.mortise.kernel.metadata.LocalMetadataLog;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metrics.BrokerMetrics;
import io.mortise.spi.TenantId;
import io.mortise.spi.protocol.ClientSupervision.Client;
import io.mortise.spi.testing.FakeClock;
import io.mortise.spi.testing.FakeScheduler;
import io.mortise.spi.testing.VolatileFileLayer;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The matching, expiry and limits of bans, and the windows of flapping clients. */
class BanListTest {
    private static final int MAX_BANS = 4;

    private final FakeClock clock = new FakeClock();
    private final FakeScheduler scheduler = new FakeScheduler(clock);
    private final BrokerMetrics metrics = new BrokerMetrics();
    private Metadata metadata;
    private BanList bans;
    private FlappingDetector flapping;

    @BeforeEach
    void open() throws Exception {
        metadata =
                Metadata.open(
                        new LocalMetadataLog(new VolatileFileLayer(1), "metadata", 1 << 20),
                        scheduler,
                        new Random(1));
        bans = new BanList(metadata, clock, MAX_BANS);
        flapping =
                new FlappingDetector(
                        new Flapping(true, 1, 60, 300), bans, clock, metrics.kernel(), 2);
    }

    @AfterEach
    void close() throws Exception {
        bans.close();
        metadata.close();
    }

    @Test
    void aNetworkContainsExactlyItsAddresses() {
        put(Type.ADDRESS, "10.1.130.7/17", Ban.NEVER);
        put(Type.ADDRESS, "2001:DB8:0::1/64", Ban.NEVER);
        put(Type.ADDRESS, "::ffff:192.0.2.1", Ban.NEVER);

        assertThat(bans.active())
                .extracting(it -> it.target().value())
                .containsExactlyInAnyOrder("10.1.128.0/17", "2001:db8::/64", "192.0.2.1");
        assertThat(new String[] {"10.1.128.0", "10.1.255.255", "2001:db8::ffff", "192.0.2.1"})
                .allMatch(this::isBanned);
        assertThat(
                        new String[] {
                            "10.1.127.255",
                            "10.2.128.0",
                            "2001:db8:0:1::",
                            "192.0.2.2",
                            "a01:8000::"
                        })
                .noneMatch(this::isBanned);
    }

    @Test
    void expiredBansLeaveTheMetadata() {
        put(Type.ADDRESS, "10.0.0.1", clock.wallMillis() + 1_000);
        put(Type.ADDRESS, "10.0.0.2", Ban.NEVER);
        clock.jumpWallMillis(1_000);
        assertThat(isBanned("10.0.0.1")).isFalse();

        bans.removeExpired();
        scheduler.runReady();

        assertThat(metadata.image().definitions().size()).isOne();
        assertThat(isBanned("10.0.0.2")).isTrue();
    }

    @Test
    void flappingClientsNeitherReplaceNorCrowdOutTheBansOfOperators() {
        put(Type.CLIENT, "a", Ban.NEVER);
        flap("a");
        flap("b");
        flap("c");
        assertThat(bans.active())
                .extracting(it -> it.target().value() + it.by())
                .containsExactlyInAnyOrder("aann", "b");
        assertThat(flapping.admit(TenantId.DEFAULT, "c")).isFalse();
        assertThat(metrics.text()).containsPattern("mortise_client_flapping_unbanned_total 1");

        put(Type.CLIENT, "d", Ban.NEVER);
        put(Type.CLIENT, "e", Ban.NEVER);
        put(Type.CLIENT, "b", Ban.NEVER);
        assertThatThrownBy(() -> put(Type.CLIENT, "f", Ban.NEVER))
                .hasMessageContaining("limit of 4 bans");
    }

    @Test
    void aWindowEndsWithItsTimeOrWhenThereAreTooMany() {
        assertThat(flapping.admit(TenantId.DEFAULT, "a")).isTrue();
        clock.advanceNanos(TimeUnit.SECONDS.toNanos(60));
        assertThat(flapping.admit(TenantId.DEFAULT, "a")).isTrue();
        assertThat(flapping.admit(new TenantId("other"), "a")).isTrue();
        assertThat(flapping.admit(TenantId.DEFAULT, "b")).isTrue();
        assertThat(metrics.text()).containsPattern("mortise_client_flapping_evicted_total 1");
        assertThat(flapping.admit(TenantId.DEFAULT, "a")).isTrue();
    }

    private void flap(String clientId) {
        assertThat(flapping.admit(TenantId.DEFAULT, clientId)).isTrue();
        assertThat(flapping.admit(TenantId.DEFAULT, clientId)).isFalse();
        scheduler.runReady();
    }

    private void put(Type type, String value, long expiresMillis) {
        var ban = new Ban(new Target(TenantId.DEFAULT, type, value), "", "ann", 0, expiresMillis);
        CompletableFuture<Void> done = bans.put(ban).toCompletableFuture();
        scheduler.runReady();
        done.join();
    }

    private boolean isBanned(String address) {
        return bans.isBanned(
                new Client("", null, new InetSocketAddress(InetAddress.ofLiteral(address), 1)));
    }
}
