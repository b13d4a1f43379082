// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.state.StateLog;
import io.mortise.spi.Reason;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Session.End;
import io.mortise.spi.broker.Subscription;
import io.mortise.spi.broker.Subscription.RetainHandling;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.List;

/** When the claim of an exclusive subscription ends. */
@Tag("no-rerun")
class ExclusiveClaimsTest {
    private static final Subscription CLAIM =
            new Subscription(
                    new AddressFilter("t/+"), 1, false, false, RetainHandling.SEND_IF_NEW, 0, true);

    private final World world = new World(1);

    private Client owner(long expirySeconds) {
        Client owner = world.connected("owner", true, expirySeconds, 10);
        owner.subscribe(CLAIM);
        assertThat(isFree()).isFalse();
        return owner;
    }

    private boolean isFree() {
        world.run(50);
        Client rival = world.connected("rival");
        rival.subscribe(CLAIM);
        rival.close(End.NORMAL);
        world.run(50);
        return rival.refused == null;
    }

    @Test
    void endsWithASessionThatIsNotPersistent() {
        owner(0).close(End.ABNORMAL);
        assertThat(isFree()).isTrue();
    }

    @Test
    void survivesACrashAndEndsWithExpiry() {
        owner(10);
        world.crash();
        assertThat(isFree()).isFalse();
        world.run(11_000);
        assertThat(isFree()).isTrue();
    }

    @Test
    void endsWithDeletion() {
        owner(600).close(End.NORMAL);
        world.run(20_000);
        assertThat(isFree()).isFalse();
        var _ = world.registry.delete(StateLog.key(TenantId.DEFAULT, "owner"), _ -> true);
        assertThat(isFree()).isTrue();
    }

    @Test
    void endsWithACleanStart() {
        owner(600);
        world.connected("owner", false, 600, 10);
        assertThat(isFree()).isFalse();
        world.connected("owner", true, 600, 10);
        assertThat(isFree()).isTrue();
    }

    @Test
    void endsWhenAnOrdinarySubscriptionReplacesIt() {
        owner(600).subscribe("t/+", 1);
        assertThat(isFree()).isTrue();
    }

    @Test
    void theLastEntryOfARequestDecides() {
        world.connected("owner")
                .session()
                .subscribe(List.of(World.subscription("t/+", 1), CLAIM), _ -> {});
        assertThat(isFree()).isFalse();
    }

    @Test
    void needsTheRightToReadTheFilter() {
        world.denied.add("READ t/+");
        Client client = world.connected("c");
        client.subscribe(CLAIM);
        assertThat(client.refusedFor()).isEqualTo(Reason.NOT_AUTHORIZED);
    }
}
