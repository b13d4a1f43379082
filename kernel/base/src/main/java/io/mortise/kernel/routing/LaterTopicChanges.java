// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.routing;

import io.mortise.spi.broker.Topics.TopicListener;

/**
 * A topic listener that looks up the existing topics itself, after it has registered. It is not
 * notified of them, so that registering takes the same time among any number of topics.
 */
public interface LaterTopicChanges extends TopicListener {}
