// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.delivery.feed.ClientSubscriber;
import io.mortise.kernel.delivery.feed.DeliveryLoop;
import io.mortise.kernel.routing.AddressText;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Subscription;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;

import org.jspecify.annotations.Nullable;

/**
 * Decides which subscriptions are granted. For wildcard filters, read permission is checked for
 * each matching message instead.
 */
final class SubscribeRules {
    private SubscribeRules() {}

    static @Nullable Refusal check(
            ClientSubscriber who, DeliveryLoop delivery, Subscription subscription) {
        AddressFilter filter = subscription.filter().within();
        int levels = AddressText.levels(filter.text().getBytes(UTF_8));
        if (levels > AddressText.MAX_LEVELS) {
            return new Refusal(
                    Reason.INVALID_REQUEST,
                    "the filter has " + levels + " levels, more than " + AddressText.MAX_LEVELS);
        }
        if (subscription.exclusive() && subscription.filter().shared()) {
            return new Refusal(Reason.INVALID_REQUEST, "a shared subscription cannot be exclusive");
        }
        // A claim keeps others out, so its filter must be allowed even if it has wildcards.
        boolean checkedLater = wildcard(filter.text()) && !subscription.exclusive();
        if (checkedLater || mayReadAtAnyDepth(who, delivery, filter.text())) {
            return null;
        }
        delivery.services()
                .security()
                .refused(
                        who.principal(),
                        who.host(),
                        Operation.READ,
                        ResourceType.TOPIC,
                        filter.text());
        return new Refusal(
                Reason.NOT_AUTHORIZED,
                "user '" + who.principal().name() + "' may not read " + filter);
    }

    /** A rule's {@code +} matches the text {@code #}, so the deepest address is checked too. */
    private static boolean mayReadAtAnyDepth(
            ClientSubscriber who, DeliveryLoop delivery, String filter) {
        return mayRead(who, delivery, filter)
                && (!filter.endsWith("#")
                        || mayRead(who, delivery, filter + "/#".repeat(AddressText.MAX_LEVELS)));
    }

    static boolean wildcard(String filter) {
        return filter.indexOf('+') >= 0 || filter.indexOf('#') >= 0;
    }

    static boolean mayRead(ClientSubscriber who, DeliveryLoop delivery, String address) {
        return delivery.services()
                .security()
                .allowed(who, Operation.READ, ResourceType.TOPIC, address);
    }
}
