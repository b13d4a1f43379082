// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.session.OverlappingGroups.Claim;
import io.mortise.kernel.session.OverlappingGroups.Outcome;
import io.mortise.spi.TenantId;
import io.mortise.spi.TopicId;
import io.mortise.spi.broker.Address;
import io.mortise.spi.broker.AddressFilter;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.util.UUID;

class OverlappingGroupsTest {
    private static final AddressFilter NARROW = new AddressFilter("$share/g/jobs/new");
    private static final AddressFilter WIDE = new AddressFilter("$share/g/jobs/+");
    private static final PartitionKey PARTITION = new PartitionKey(new TopicId(new UUID(1, 1)), 0);

    private final OverlappingGroups groups = new OverlappingGroups(2);

    @Test
    void aQueueThatLagsBeyondTheLimitOfClaimsRepeatsNothing() {
        groups.add(TenantId.DEFAULT, WIDE);
        for (long offset = 2; offset <= 10; offset += 2) {
            assertThat(offer(NARROW, "jobs/new", offset)).isEqualTo(Outcome.ACCEPTED);
        }

        assertThat(offer(WIDE, "jobs/new", 1)).isEqualTo(Outcome.ACCEPTED);
        for (long offset = 2; offset <= 10; offset += 2) {
            assertThat(offer(WIDE, "jobs/new", offset)).isEqualTo(Outcome.DUPLICATE);
            assertThat(offer(WIDE, "jobs/old", offset + 1)).isEqualTo(Outcome.ACCEPTED);
        }
    }

    private Outcome offer(AddressFilter filter, String address, long offset) {
        var member =
                new OverlappingGroups.Candidate() {
                    @Override
                    public boolean accept(@Nullable Claim claim) {
                        if (claim != null) {
                            claim.settle(true);
                        }
                        return true;
                    }

                    @Override
                    public void decided(Claim claim) {
                        throw new AssertionError("no claim is unsettled");
                    }
                };
        return groups.add(TenantId.DEFAULT, filter)
                .offer(filter, Address.of(address), PARTITION, offset, member);
    }
}
