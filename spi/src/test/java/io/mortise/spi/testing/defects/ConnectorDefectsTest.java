// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.testing.defects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

import java.util.ArrayList;
import java.util.List;

/**
 * Tests that the connector kit detects each defect in the designated test, and reports no failures
 * for a correct connector.
 */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ConnectorDefectsTest {
    private static final String PROPERTY = "mortise.connector.defect";

    static ConnectorDefect defect() {
        return ConnectorDefect.valueOf(System.getProperty(PROPERTY, "NONE"));
    }

    @AfterEach
    void forget() {
        System.clearProperty(PROPERTY);
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void aDefectIsNoticed(ConnectorDefect defect) {
        System.setProperty(PROPERTY, defect.name());
        for (Class<?> kit : kits(defect)) {
            TestExecutionSummary summary = run(kit, defect.test());
            assertThat(summary.getTestsFailedCount())
                    .as(
                            "failures of %s for a connector with the defect %s",
                            kit.getSimpleName(), defect)
                    .isPositive();
        }
    }

    private static List<Class<?>> kits(ConnectorDefect defect) {
        var kits = new ArrayList<Class<?>>();
        if (defect.ofSources()) {
            kits.add(DefectiveSourceTck.class);
        }
        if (defect.ofSinks()) {
            boolean gathers =
                    defect == ConnectorDefect.GATHERS_WITHOUT_END
                            || defect == ConnectorDefect.IS_SAFE_TOO_EARLY;
            kits.add(gathers ? DefectiveSinkTck.Gathering.class : DefectiveSinkTck.class);
        }
        return kits;
    }

    @Test
    void withoutADefectAllIsWell() {
        for (Class<?> kit :
                List.of(
                        DefectiveSinkTck.class,
                        DefectiveSinkTck.Gathering.class,
                        DefectiveSourceTck.class)) {
            TestExecutionSummary summary = run(kit, "");
            assertThat(summary.getTestsSucceededCount()).as(kit.getSimpleName()).isPositive();
            assertThat(summary.getFailures())
                    .as(kit.getSimpleName())
                    .extracting(
                            it -> it.getTestIdentifier().getDisplayName(), it -> it.getException())
                    .isEmpty();
        }
    }

    /** Runs the named test of a kit, or all of its tests if the name is empty. */
    private static TestExecutionSummary run(Class<?> kit, String test) {
        PostDiscoveryFilter only =
                descriptor ->
                        FilterResult.includedIf(
                                test.isEmpty()
                                        || !(descriptor.getSource().orElse(null)
                                                instanceof MethodSource method)
                                        || method.getMethodName().equals(test));
        var listener = new SummaryGeneratingListener();
        LauncherFactory.create()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(selectClass(kit))
                                .filters(only)
                                .build(),
                        listener);
        return listener.getSummary();
    }
}
