// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

final class UpgradeNotesTest {
    @Test
    void everySectionOfTheUpgradingPagesHasANote() throws Exception {
        Path folder = Path.of("../../docs/administration");
        for (var page : UpgradeNotes.PAGES.entrySet()) {
            List<String> headings =
                    Files.readAllLines(folder.resolve(page.getValue())).stream()
                            .filter(it -> it.matches("#+ .* in \\d+\\.\\d+\\.\\d+"))
                            .map(it -> it.replaceFirst("#+ ", ""))
                            .toList();

            assertThat(UpgradeNotes.NOTES.stream().filter(it -> it.version() == page.getKey()))
                    .map(UpgradeNotes.Note::heading)
                    .containsExactlyElementsOf(headings);
        }
    }
}
