// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.directory;

import io.mortise.kernel.runtime.DiskFileLayer;
import io.mortise.kernel.runtime.PlainFailure;
import io.mortise.spi.runtime.FileLayer;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.List;

/**
 * Keeps the other users of the machine out of the folders with secrets and messages. {@link
 * DiskFileLayer} creates them closed, but an earlier release or a copy may have left them open.
 *
 * <p>The data or log directory itself keeps its mode, because it may be a mount point that other
 * programs use too.
 */
final class PrivateFolders {
    private static final Logger LOG = LoggerFactory.getLogger(PrivateFolders.class);
    private static final List<String> NAMES =
            List.of(
                    "cluster",
                    "logs",
                    "metadata",
                    "metadata-group",
                    "partitions",
                    "postings",
                    "remote-backup",
                    "remote-cache");

    private PrivateFolders() {}

    /** Closes the folders of a data or log directory that this process has locked. May block. */
    static void close(FileLayer files) {
        if (!(files instanceof DiskFileLayer disk)) {
            return;
        }
        for (String name : NAMES) {
            try {
                disk.closeToOthers(name);
            } catch (IOException e) {
                LOG.warn(
                        "Cannot close {} to the other users of this machine: {}. Run 'chmod o-rwx'"
                                + " on it as its owner",
                        disk.root().resolve(name),
                        PlainFailure.text(e));
            }
        }
    }
}
