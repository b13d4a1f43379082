// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel;

import io.mortise.kernel.config.BrokerConfig;
import io.mortise.kernel.directory.DataDirectory;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.metadata.StoredImage;
import io.mortise.kernel.runtime.DiskFileLayer;
import io.mortise.kernel.security.RuleFindings;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Names what an operator must review before the data of an earlier release is upgraded. */
final class UpgradeNotes {
    private UpgradeNotes() {}

    /** Returns the lines to print, or none if the data is of this release. */
    static List<String> of(BrokerConfig config, Path data) {
        int version;
        DiskFileLayer files;
        try {
            files = DiskFileLayer.existing(data);
            version = DataDirectory.formatVersion(files, data.toString());
        } catch (IOException | RuntimeException _) {
            return noData(data);
        }
        if (version == 0 || version >= DataDirectory.FORMAT_VERSION) {
            return version == 0 ? noData(data) : List.of();
        }
        List<String> lines = new ArrayList<>();
        lines.add(data + " is of an earlier release. Read the upgrade steps in CHANGELOG.md");
        try {
            MetadataImage image = StoredImage.read(files);
            lines.addAll(LoginNotes.of(config, image));
            lines.addAll(RuleFindings.of(image));
            lines.addAll(ConnectorNotes.of(image));
        } catch (IOException | RuntimeException unreadable) {
            lines.add(
                    "its rules and connectors are not checked, because the metadata cannot be read:"
                            + " "
                            + unreadable.getMessage());
        }
        Map<String, String> jwt = config.plugin("auth-jwt").settings();
        if (!jwt.isEmpty() && !jwt.containsKey("audience")) {
            lines.add(
                    "plugins.auth-jwt.audience is not set, so tokens that name one will be"
                            + " refused");
        }
        return lines;
    }

    private static List<String> noData(Path data) {
        return List.of("no data can be read in " + data + ", so only the configuration is checked");
    }
}
