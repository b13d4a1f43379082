// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.process;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

/** The part of {@link OlderDataTest} that is a smoke test. */
@Tag("no-rerun")
class LatestReleaseDataTest {
    @Test
    void theDataOfTheLatestReleaseIsServed(@TempDir Path directory) throws Exception {
        String release = FixtureFiles.zipsIn(OlderDataTest.KEPT).getLast();

        OlderDataTest.check(directory, OlderDataTest.KEPT.resolve(release), release, false);
    }
}
