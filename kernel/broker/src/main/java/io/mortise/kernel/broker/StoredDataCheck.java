// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.broker;

import io.mortise.kernel.config.BrokerConfig;
import io.mortise.kernel.config.MetadataConfig;
import io.mortise.kernel.directory.DataDirectory;
import io.mortise.kernel.metadata.LocalCarrier;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.metadata.StoredImage;
import io.mortise.kernel.node.NodeServices;
import io.mortise.kernel.runtime.DiskFileLayer;

import java.io.IOException;

/** Finds what a start would refuse in a data directory, without changing a file. */
final class StoredDataCheck {
    private StoredDataCheck() {}

    /**
     * Checks data of an earlier release before its format version is raised, so that the earlier
     * release can still open it after a refusal.
     */
    static void beforeUpgrade(BrokerOptions options, DiskFileLayer files) throws IOException {
        int version = DataDirectory.formatVersion(files, files.root().toString());
        if (version > 0 && version < DataDirectory.FORMAT_VERSION) {
            var _ = run(options);
        }
    }

    /**
     * Returns the stored metadata, which is empty if there is none that can be read now.
     *
     * @throws RefusedException if the data needs another configuration or an absent feature
     */
    static MetadataImage run(BrokerOptions options) {
        BrokerConfig config = options.config();
        try {
            DiskFileLayer files = DiskFileLayer.existing(options.data());
            if (config.cluster() == null) {
                DataDirectory.requireSingleNode(files, files.root().toString());
            }
            if (config.metadata().carrier() != MetadataConfig.Carrier.LOCAL) {
                return MetadataImage.EMPTY;
            }
            if (config.cluster() == null) {
                LocalCarrier.requireNoGroup(files);
            }
            MetadataImage image = StoredImage.read(files);
            NodeServices.requireFeatures(image);
            return image;
        } catch (IOException unreadable) {
            return MetadataImage.EMPTY; // A start reports damage itself.
        }
    }
}
