// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.broker;

import io.mortise.kernel.admin.AdminCall;
import io.mortise.kernel.admin.Page;
import io.mortise.kernel.admin.TopicReaders;
import io.mortise.kernel.held.HeldDirectory;
import io.mortise.spi.broker.Topic;

import java.util.Collection;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * The delayed and half messages that wait to be appended to a topic, and are deleted with it. They
 * read nothing, so they are not listed, and need none of the topic's records.
 */
record HeldMessageReaders(HeldDirectory held) implements TopicReaders {
    @Override
    public String noun() {
        return "later delivery to";
    }

    @Override
    public boolean preventsDeletion() {
        return false;
    }

    @Override
    public void list(AdminCall call, Topic topic, Page<Reader> page) {}

    @Override
    public Stream<Dependent> dependents(Topic topic, int limit) {
        HeldDirectory.Summary waiting = held.summary(topic).toCompletableFuture().join();
        if (waiting.delayed() + waiting.undecided() == 0) {
            return Stream.empty();
        }
        String halves = waiting.undecided() == 0 ? "" : ", " + waiting.undecided() + " undecided";
        return Stream.of(new Dependent(topic.name(), waiting.delayed() + " delayed" + halves));
    }

    @Override
    public boolean findDormant(Collection<Topic> candidates, BiConsumer<Topic, String> found) {
        return true;
    }
}
