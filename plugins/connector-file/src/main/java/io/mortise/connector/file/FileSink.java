// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.file;

import io.mortise.connector.file.mapping.LineFormat;
import io.mortise.connector.file.sink.FileSinkTask;
import io.mortise.spi.connector.Guarantee;
import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkConnector;
import io.mortise.spi.connector.SinkTask;
import io.mortise.spi.connector.TaskContext;
import io.mortise.spi.connector.TaskPlacement;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A sink connector that writes each record to a file as one line. */
final class FileSink implements SinkConnector {
    private final Folders folders;

    FileSink(Folders folders) {
        this.folders = folders;
    }

    @Override
    public String name() {
        return "sink";
    }

    @Override
    public String description() {
        return "Writes records to files, one line per record.";
    }

    @Override
    public List<Setting> settings() {
        List<Setting> settings = new ArrayList<>();
        settings.add(Setting.text("path", "folder for the files; created if missing").need());
        settings.addAll(LineFormat.settings());
        settings.add(
                Setting.list(
                                "csv.columns",
                                "fields of the value to write, in this order; required for csv")
                        .onlyIf("format=csv"));
        settings.add(
                Setting.integer("roll.bytes", "size at which a new file is started")
                        .between(1, Long.MAX_VALUE)
                        .orElse("134217728")
                        .in("Files"));
        settings.add(
                Setting.integer(
                                "roll.ms",
                                "age after which the next record starts a new file; 0: never")
                        .between(0, Long.MAX_VALUE)
                        .orElse("0")
                        .in("Files"));
        return settings;
    }

    @Override
    public List<SettingFault> validate(Settings settings) {
        List<SettingFault> faults = new ArrayList<>(LineFormat.faults(settings));
        if (settings.text("format").equals("csv") && settings.list("csv.columns").isEmpty()) {
            faults.add(
                    new SettingFault(
                            "csv.columns", "is needed for format csv: list the fields to write"));
        }
        try {
            folders.resolve(settings.text("path"));
        } catch (IllegalArgumentException e) {
            faults.add(new SettingFault("path", String.valueOf(e.getMessage())));
        }
        return faults;
    }

    @Override
    public void test(TaskContext context) throws IOException {
        Path folder = folders.resolve(context.settings().text("path"));
        Path there = folder;
        while (!Files.exists(there)) {
            there = there.getParent(); // ends at the root, which always exists
        }
        if (!Files.isDirectory(there) || !Files.isWritable(there)) {
            throw new IOException(there + " is not a folder that the broker can write to");
        }
    }

    /** Lines and the position after them are committed together. */
    @Override
    public Guarantee guarantee(Settings settings) {
        return Guarantee.EXACTLY_ONCE;
    }

    @Override
    public boolean keepsPositions(Settings settings) {
        return true;
    }

    @Override
    public SinkTask task(TaskContext context) {
        return new FileSinkTask(context, folders.resolve(context.settings().text("path")));
    }

    @Override
    public RetainedClear retainedClear(Settings settings) {
        return settings.text("format").equals("text") ? RetainedClear.DELIVER : RetainedClear.SKIP;
    }

    @Override
    public TaskPlacement placement(Settings settings) {
        return TaskPlacement.ACTIVE_NODE;
    }
}
