// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.backup;

import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.partition.LogHost;
import io.mortise.kernel.topic.BrokerTopics;
import io.mortise.spi.runtime.FileLayer;
import io.mortise.spi.runtime.Scheduler;

/**
 * The parts of the broker from which a backup is created.
 *
 * @param plugins the directory {@code data/plugins}
 */
public record BackupSource(
        BackupOrigin about,
        Metadata metadata,
        BrokerTopics topics,
        LogHost logs,
        FileLayer plugins,
        Scheduler scheduler,
        PendingReaders readers) {}
