// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.spi.testing.stubs;

import io.mortise.spi.TenantId;
import io.mortise.spi.TopicId;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics;

import java.util.OptionalInt;
import java.util.concurrent.CompletionStage;

/** A base for a fake {@link Topics} without quotas, queues or sessions. */
public interface TopicsStub extends Topics {
    @Override
    default CompletionStage<Topic> createFromReserve(TopicSpec spec) {
        return create(spec);
    }

    @Override
    default CompletionStage<Topic> createAutomatically(
            TenantId tenant, String name, boolean exactName) {
        return createAutomatically(tenant, name);
    }

    @Override
    default CompletionStage<Void> deleteIfUnneeded(TopicId id) {
        return delete(id);
    }

    @Override
    default CompletionStage<Topic> createAutomatically(TopicSpec spec) {
        return createAutomatically(spec.tenant(), spec.name(), spec.exactName());
    }

    @Override
    default OptionalInt configuredPartitions() {
        return OptionalInt.of(defaultPartitions());
    }
}
