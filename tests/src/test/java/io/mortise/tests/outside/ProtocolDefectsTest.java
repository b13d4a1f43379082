// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.outside;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/**
 * Tests that the protocol kit finds each defect with the check that is meant for it. {@link
 * SampleKitTest} shows that the same plugin passes without a defect.
 */
@Timeout(300)
@Tag("system")
class ProtocolDefectsTest {
    @AfterEach
    void clearProperties() {
        System.clearProperty(DefectiveProtocolTck.PROPERTY);
        System.getProperties().remove(ProtocolDefect.LEAK_PROPERTY);
    }

    @ParameterizedTest
    @EnumSource
    void theKitFinds(ProtocolDefect defect) {
        System.setProperty(DefectiveProtocolTck.PROPERTY, defect.name());
        var listener = new SummaryGeneratingListener();

        LauncherFactory.create()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(selectMethod(DefectiveProtocolTck.class, defect.check()))
                                .build(),
                        listener);

        TestExecutionSummary summary = listener.getSummary();
        assertThat(summary.getFailures()).as("the failures of %s", defect.check()).hasSize(1);
        assertThat(summary.getFailures().getFirst().getException())
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining(defect.message());
        assertThat(summary.getTestsFailedCount()).as("failed checks").isOne();
    }
}
