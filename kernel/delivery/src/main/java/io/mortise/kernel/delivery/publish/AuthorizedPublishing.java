// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.delivery.publish;

import io.mortise.kernel.delivery.append.PublishSequence;
import io.mortise.kernel.delivery.append.PublishingClient;
import io.mortise.spi.security.Principal;

import org.jspecify.annotations.Nullable;

/**
 * Wraps a client whose publishes the protocol has already authorized against rules for other
 * resources, so that topic rules are not checked.
 */
public record AuthorizedPublishing(PublishingClient client) implements PublishingClient {
    @Override
    public Principal principal() {
        return client.principal();
    }

    @Override
    public String host() {
        return client.host();
    }

    @Override
    public String id() {
        return client.id();
    }

    @Override
    public String clientId() {
        return client.clientId();
    }

    @Override
    public boolean authorized() {
        return true;
    }

    @Override
    public boolean isDelayAdmitted() {
        return client.isDelayAdmitted();
    }

    @Override
    public byte @Nullable [] origin() {
        return client.origin();
    }

    @Override
    public PublishSequence sequence() {
        return client.sequence();
    }

    @Override
    public void stalled() {
        client.stalled();
    }

    @Override
    public void resumed() {
        client.resumed();
    }
}
