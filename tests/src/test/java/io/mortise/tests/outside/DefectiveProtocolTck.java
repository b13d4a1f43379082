// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.outside;

import java.io.IOException;
import java.time.Duration;

/** The kit for the sample with the defect that {@link ProtocolDefectsTest} has selected. */
class DefectiveProtocolTck extends SampleKitTest {
    static final String PROPERTY = "mortise.protocol.defect";

    @Override
    byte[] jar() throws IOException {
        return SampleBundle.bytes(ProtocolDefect.valueOf(System.getProperty(PROPERTY)).edits());
    }

    /** A defect never goes away. Rules and quotas apply within two seconds without one. */
    @Override
    protected Duration patience() {
        return Duration.ofSeconds(5);
    }
}
