// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.session;

import io.mortise.kernel.session.DelayedExactlyOnceSuite;

import org.junit.jupiter.api.extension.ExtendWith;

/** Delayed QoS 2 publishes on the kernel's partitions and the segment engine. */
@ExtendWith(IgnoredLeaks.class)
final class DelayedExactlyOnceTest extends DelayedExactlyOnceSuite {
    DelayedExactlyOnceTest() {
        super(SegmentTopics::new);
    }
}
