// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import io.mortise.protocol.amqp.host.QueueSettings.DeadLetterTarget;
import io.mortise.protocol.amqp.mapping.DeadLetter;
import io.mortise.spi.broker.StoredMessage;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * A dead letter with its route.
 *
 * @param origins the letter's former addresses in {@code amq.topic}
 * @param stored the borrowed message in the queue, or null if the full queue has refused it
 */
record RoutedLetter(
        DeclaredQueue queue,
        DeadLetterTarget target,
        DeadLetter letter,
        List<String> origins,
        @Nullable StoredMessage stored) {}
