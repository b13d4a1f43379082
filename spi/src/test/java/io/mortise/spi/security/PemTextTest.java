// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.security;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.List;

class PemTextTest {
    private static final String OLD = "-----BEGIN X-----\nT0xE\n-----END X-----\n";
    private static final String NEW = "-----BEGIN X-----\n//8A\n-----END X-----\n";

    @Test
    void removesCommentedBlocks() {
        for (String sign : List.of("#", "# ", "\t ## ", "; ", "// ", "-- ", "REM ", "\uFEFF#")) {
            for (String old : List.of(sign + OLD, OLD.replaceAll("(?m)^", sign))) {
                for (String end : List.of("\n", "\r\n", "\r")) {
                    assertThat(PemText.withoutCommentedBlocks((old + NEW + old).replace("\n", end)))
                            .doesNotContain("T0xE")
                            .containsOnlyOnce("BEGIN")
                            .contains(NEW.replace("\n", end));
                }
                assertThat(PemText.isWithdrawn(old)).isTrue();
            }
        }
        assertThat(PemText.isWithdrawn(OLD.replace("T0xE", "# T0xE"))).isTrue();
    }

    @Test
    void aBlockIsPartlyCommentedUnlessEachLineIs() {
        String whole = OLD.replaceAll("(?m)^", "# ");
        assertThat(PemText.hasPartlyCommentedBlock(whole + NEW + whole)).isFalse();
        for (String partly :
                List.of("#" + OLD, "#" + OLD.replace("\n", " "), whole.replace("# T0xE", "T0xE"))) {
            assertThat(PemText.hasPartlyCommentedBlock(whole + partly + "\n" + whole)).isTrue();
        }
    }

    @Test
    void keepsEverythingElse() {
        for (String text :
                List.of(
                        "\uFEFF" + NEW,
                        "\u00EF\u00BB\u00BF" + NEW,
                        NEW.indent(4),
                        NEW.replace("\n", " "),
                        NEW.strip() + OLD,
                        "key: " + NEW,
                        "# issuer\r\n" + NEW + "# end",
                        NEW.substring(0, 20),
                        "<html>")) {
            assertThat(PemText.withoutCommentedBlocks(text)).isEqualTo(text);
            assertThat(PemText.isWithdrawn(text)).isFalse();
        }
    }

    @Test
    void aCommentThatQuotesABoundaryLeavesTheNextBlock() {
        assertThat(PemText.withoutCommentedBlocks("# from -----BEGIN X-----\n" + NEW))
                .endsWith(NEW)
                .containsOnlyOnce("BEGIN");
    }
}
