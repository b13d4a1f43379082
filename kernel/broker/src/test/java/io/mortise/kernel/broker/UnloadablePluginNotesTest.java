// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.metadata.MetadataRecord;
import io.mortise.kernel.metadata.MetadataRecord.PluginPut;
import io.mortise.kernel.plugin.EchoBundles;
import io.mortise.kernel.plugin.OfferedBundles;
import io.mortise.kernel.plugin.PresentPlugins;

import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

final class UnloadablePluginNotesTest {
    @TempDir private Path shipped;
    @TempDir private Path installed;

    @ParameterizedTest
    @CsvSource({"true, mortise plugin upgrade echo", "false, own version runs instead"})
    void theCheckSaysWhetherTheShippedVersionTakesOver(boolean pinned, String effect)
            throws IOException {
        Files.write(shipped.resolve("echo.jar"), EchoBundles.echo("echo", "2.0.0").bytes());
        Files.write(
                installed.resolve("echo.jar"),
                EchoBundles.echo("echo", "1.0.0")
                        .header("Import-Package", "io.mortise.spi;version=\"[0.1,0.2)\"")
                        .bytes());
        MetadataRecord entry =
                new PluginPut(
                        "echo", "protocol", "1.0.0", "sha256:" + "0".repeat(64), "ACTIVE", pinned);
        MetadataImage image =
                Metadata.after(MetadataImage.EMPTY, Metadata.Change.of(List.of(entry)));

        List<String> notes =
                new PresentPlugins(shipped, installed)
                        .unloadable(new OfferedBundles(shipped.resolve("offered")), image);

        assertThat(notes).singleElement().asString().contains("cannot be loaded", effect);
    }
}
