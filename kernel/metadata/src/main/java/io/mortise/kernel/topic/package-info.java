// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Topics on top of the metadata image: validation of names and configs, creation, and opening the
 * partitions that this node leads.
 *
 * <p>Imports {@code metadata}, {@code partition}, {@code partition.settings}, {@code routing},
 * {@code runtime} and {@code tier}.
 *
 * <ul>
 *   <li>An automatically created topic is created once, and within the limit ({@code
 *       BrokerTopicsTest}, {@code BoundedTopicsTest}).
 *   <li>Every config is set, described and reset as Kafka's clients expect ({@code
 *       TopicConfigsTest}).
 * </ul>
 */
@NullMarked
package io.mortise.kernel.topic;

import org.jspecify.annotations.NullMarked;
