// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.iceberg;

import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.Settings;

import org.apache.iceberg.DataFile;
import org.apache.iceberg.TableScan;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Inspects tables in tests. */
final class Tables {
    private Tables() {}

    static Settings withDefaults(Map<String, String> given) {
        Map<String, String> all = new HashMap<>(given);
        for (Setting setting : new IcebergSink().settings()) {
            all.computeIfAbsent(setting.name(), _ -> setting.defaultValue());
        }
        return new Settings(all);
    }

    static List<DataFile> files(TableScan scan) throws IOException {
        List<DataFile> files = new ArrayList<>();
        try (var tasks = scan.planFiles()) {
            tasks.forEach(it -> files.add(it.file()));
        }
        return files;
    }

    static long rows(TableScan scan) throws IOException {
        return files(scan).stream().mapToLong(DataFile::recordCount).sum();
    }
}
