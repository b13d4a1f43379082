// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.routing.FilterText;
import io.mortise.kernel.state.StateLog;
import io.mortise.spi.TenantId;
import io.mortise.spi.TopicId;
import io.mortise.spi.broker.AddressFilter;
import io.netty.buffer.Unpooled;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.UUID;

class RetainedIndexTest {
    /** Levels that sort on both sides of the separator, or are prefixes of each other. */
    private static final List<String> LEVELS =
            List.of("", "a", "a-", "a0", "b", " ", "$", "$a", "%", "\u00e4");

    private static final PartitionKey PARTITION = new PartitionKey(new TopicId(new UUID(1, 1)), 0);

    private final Random random = new Random(1);
    private final RetainedIndex index = new RetainedIndex();

    private String path(boolean wildcards) {
        List<String> levels = new ArrayList<>();
        for (int i = random.nextInt(5); i >= 0; i--) {
            boolean wildcard = wildcards && random.nextBoolean();
            levels.add(
                    !wildcard
                            ? LEVELS.get(random.nextInt(LEVELS.size()))
                            : i == 0 && random.nextBoolean() ? "#" : "+");
        }
        String path = String.join("/", levels);
        return path.isEmpty() ? "a" : path;
    }

    @Test
    void pagesHoldExactlyWhatTheFilterMatchesInItsTenant() {
        TenantId tenant = new TenantId("t");
        Set<String> addresses = new HashSet<>();
        for (int i = 0; i < 6_000; i++) {
            String address = path(false);
            TenantId owner = List.of(tenant, new TenantId("s"), new TenantId("t-2")).get(i % 3);
            index.put(
                    RetainedMessage.of(
                            StateLog.key(owner, address),
                            PARTITION,
                            0,
                            i,
                            0,
                            Unpooled.EMPTY_BUFFER));
            if (owner.equals(tenant)) {
                addresses.add(address);
            }
        }
        for (int i = 0; i < 500; i++) {
            String filter = path(true);
            List<String> found = new ArrayList<>();
            String from = null;
            do {
                RetainedIndex.Page page = index.match(tenant, new AddressFilter(filter), from, 0);
                page.messages().forEach(message -> found.add(message.address()));
                from = page.next();
            } while (from != null);
            assertThat(found.stream().sorted().toList())
                    .as(filter)
                    .isEqualTo(
                            addresses.stream()
                                    .filter(it -> FilterText.matches(filter, it))
                                    .sorted()
                                    .toList());
        }
    }

    @Test
    void allIncludesDollarAddressesOfItsTenantOnly() {
        for (String key : List.of("t/$aws/a", "t/a", "u/$aws/a")) {
            index.put(RetainedMessage.of(key, PARTITION, 0, 0, 0, Unpooled.EMPTY_BUFFER));
        }
        assertThat(index.all(new TenantId("t"), null, 0).messages())
                .extracting(RetainedMessage::address)
                .containsExactly("$aws/a", "a");
    }
}
