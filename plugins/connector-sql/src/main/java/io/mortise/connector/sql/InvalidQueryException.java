// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import io.mortise.spi.connector.SettingFault;

/** Thrown if the SQL in a setting is malformed or unsupported. */
final class InvalidQueryException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String setting;

    InvalidQueryException(String setting, String message) {
        super(message);
        this.setting = setting;
    }

    SettingFault fault() {
        return new SettingFault(setting, String.valueOf(getMessage()));
    }
}
