// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.file.mapping;

import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;

import java.util.List;

/** The settings that define the format of lines. */
public final class LineFormat {
    private LineFormat() {}

    /** Returns the format settings that the sink and the source share. */
    public static List<Setting> settings() {
        return List.of(
                Setting.text("format", "json: one JSON value per line; text: plain lines; csv")
                        .oneOf("json", "text", "csv")
                        .orElse("json"),
                Setting.text("csv.separator", "field separator: one character, or tab")
                        .onlyIf("format=csv")
                        .orElse(","),
                Setting.flag("csv.header", "whether the first line of a file names the fields")
                        .onlyIf("format=csv")
                        .orElse("true"));
    }

    /** Returns the errors that the declarations in {@link #settings} cannot detect. */
    public static List<SettingFault> faults(Settings settings) {
        String separator = settings.text("csv.separator");
        boolean single = separator.length() == 1 && "\"\r\n".indexOf(separator.charAt(0)) < 0;
        return separator.isEmpty() || separator.equals("tab") || single
                ? List.of()
                : List.of(new SettingFault("csv.separator", "must be one character, or tab"));
    }

    /** The character between fields. */
    public static char separator(Settings settings) {
        String text = settings.text("csv.separator");
        return text.equals("tab") ? '\t' : text.isEmpty() ? ',' : text.charAt(0);
    }
}
